- name: Declare the weight files that keepalived tracks
  mail.ha.deploy:
    files:
      - {path: /etc/tmpfiles.d/, template: ha-mail-copies.conf.j2}
    probes:
      - >-
        cd /run/ha-mail/copies &&
        found=$(find . /run/ha-mail-replicator {{ __replicator_own_seats | map('quote') | join(' ') }} -maxdepth 0
        ! '(' -user vmail -perm -644 ')') && test -z "$found"

# Existing files keep their content.
- name: Create the weight files
  ansible.builtin.command: systemd-tmpfiles --create ha-mail-copies.conf
  changed_when: false

- name: Deploy the replicator and its tunnel
  mail.ha.deploy:
    groups: [{name: ha-mail-tls}]
    users:
      - {name: ha-mail-tunnel, home: /nonexistent, shell: /usr/sbin/nologin}
    files:
      - {path: /etc/ha-mail/, template: replicator.json.j2}
      - {path: /etc/ha-mail/replicator-tunnel.conf, template: tunnel.conf.j2}
      - {path: /etc/ha-mail/tls/reload.d/replicator, src: tls-reload, mode: '0755'}
      - {path: /etc/systemd/system/, template: [ha-mail-replicator.service.j2, ha-mail-replicator-tunnel.service.j2]}
    units:
      - name: ha-mail-replicator-tunnel.service
        restart_on: [/etc/ha-mail/replicator-tunnel.conf, /etc/systemd/system/ha-mail-replicator-tunnel.service]
      - name: ha-mail-replicator.service
        restart_on:
          - /etc/ha-mail/replicator.json
          - /etc/systemd/system/ha-mail-replicator.service
          - /usr/local/lib/ha-mail/replicator
    watch: [/etc/ha-mail/placement.json]
