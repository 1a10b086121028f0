- name: Override the units that the packages of ClamAV enable
  mail.ha.deploy:
    files:
      # The socket would accept connections while clamd cannot answer.
      - path: /etc/systemd/system/{item}
        link: /dev/null
        each: [clamav-daemon.socket, clamav-freshclam-once.service, clamav-freshclam-once.timer]
      # Without clamav_freshclam this unit cannot start, even at a reboot. Check mode reports it in configure.yml.
      - {path: /etc/systemd/system/, template: clamav-freshclam.service.j2, when: "{{ not ansible_check_mode }}"}
