- name: Deploy or remove the archive service
  mail.ha.deploy:
    state: "{{ __archive_state | default('present') }}"
    removes: /etc/ha-mail/archive
    packages: "{{ archive_packages }}"
    groups: [{name: ha-mail-tls}]
    users:
      # sshd runs the auditors' command with the shell.
      - {name: ha-mail-archive, home: /var/lib/ha-mail-archive, shell: /bin/sh, groups: [ha-mail-tls]}
    programs: [archive, archive-extractor]
    files:
      - path: "{{ ['/var/lib/ha-mail-archive', archive_path | normpath] | unique(case_sensitive=true) }}"
        state: directory
        owner: ha-mail-archive
        group: ha-mail-archive
        mode: '0750'
        keep: true
      - path: [/var/lib/ha-mail-archive/.ssh, /etc/ha-mail/archive]
        state: directory
        group: ha-mail-archive
        mode: '0750'
        purge: true
      - {path: /etc/ha-mail/archive/, template: settings.json.j2, group: ha-mail-archive, mode: '0640', secret: true}
      - path: /var/lib/ha-mail-archive/.ssh/
        template: authorized_keys.j2
        group: ha-mail-archive
        mode: '0640'
        secret: false
      - {path: /etc/systemd/system/, template: ha-mail-archive.service.j2}
      - {path: /etc/systemd/system/, template: [ha-mail-archive-nightly.service.j2, ha-mail-archive-nightly.timer.j2]}
      - path: /etc/systemd/system/
        template: [ha-mail-archive-extractor.socket.j2, ha-mail-archive-extractor@.service.j2]
    units:
      - {name: ha-mail-archive-extractor.socket, restart_on: [/etc/systemd/system/ha-mail-archive-extractor.socket]}
      - {name: [ha-mail-archive-nightly.timer, ha-mail-archive-nightly.service], state: unmanaged}
      - name: ha-mail-archive.service
        state: unmanaged
        restart_on:
          - /etc/ha-mail/archive/settings.json
          - /etc/ha-mail/tls/ca.crt
          - /etc/systemd/system/ha-mail-archive.service
          - /usr/local/lib/ha-mail/archive
        restart_handler: Restart ha-mail-archive
