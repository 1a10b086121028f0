- name: Deploy or remove ClamAV
  mail.ha.deploy:
    state: "{{ __clamav_state | default('present') }}"
    removes: /etc/systemd/system/ha-mail-clamav-metrics.timer
    packages: "{{ clamav_packages }}"
    programs: [check-clamav]
    files:
      # Debian's AppArmor profiles allow no other paths.
      - {path: /etc/clamav/, template: [clamd.conf.j2, freshclam.conf.j2], keep: true}
      - {path: /etc/systemd/system/, template: [ha-mail-clamav-metrics.service.j2, ha-mail-clamav-metrics.timer.j2]}
      - {path: /etc/systemd/system/, template: [clamav-daemon.service.j2, clamav-freshclam.service.j2]}
      # clamd refuses an empty file.
      - {path: /var/lib/clamav/, template: ha-mail.ndb.j2, state: "{{ 'present' if clamav_signatures else 'absent' }}"}
      - {path: /run/ha-mail-metrics/clamav.prom, state: absent, when: "{{ __clamav_removing }}"}
    units:
      - name: clamav-freshclam.service
        state: "{{ 'started' if clamav_freshclam else 'stopped' }}"
        restart_on: [/etc/clamav/freshclam.conf, /etc/systemd/system/clamav-freshclam.service]
      - name: clamav-daemon.service
        restart_on: [/etc/clamav/clamd.conf, /etc/systemd/system/clamav-daemon.service, /var/lib/clamav/ha-mail.ndb]
        restart_handler: Restart clamav-daemon
      - {name: ha-mail-clamav-metrics.timer}
