- name: Deploy the help desk
  mail.ha.deploy:
    packages: "{{ help_desk_packages }}"
    groups: [{name: ha-mail-help-desk}]
    users:
      # sshd runs the forced command with the shell.
      - {name: ha-mail-help-desk, group: ha-mail-help-desk, home: /var/lib/ha-mail-help-desk, shell: /bin/sh}
    programs: [ha-mail, help-desk-service, help-desk-ssh]
    files:
      - {path: /etc/ha-mail/, template: help-desk.json.j2, mode: '0600', secret: true}
      - {path: /var/lib/ha-mail-help-desk/.ssh/, template: authorized_keys.j2}
      - {path: /usr/local/bin/ha-mail, link: /usr/local/lib/ha-mail/ha-mail}
      - {path: /etc/systemd/system/, src: ha-mail-help-desk@.service}
      - {path: /etc/systemd/system/, template: ha-mail-help-desk.socket.j2}
    units:
      - {name: ha-mail-help-desk.socket, restart_on: [/etc/systemd/system/ha-mail-help-desk.socket]}
