# For a node that has left. Mail, backups and the database stay, because nothing here proves that they have a copy.
- name: Delete the files that hold a secret
  ansible.builtin.shell: |
    set -e
    for path in {{ [__site_root | default('')] | product(__delete_secrets) | map('join') | join(' ') }}; do
      if [ -e "$path" ]; then rm -r "$path"; echo "$path"; fi
    done
    sync
  register: __delete_secrets_done
  changed_when: __delete_secrets_done.stdout != ''
  vars:
    # Shell patterns. tests/unit/test_removed_secrets.py compares them with the roles.
    __delete_secrets:
      - /etc/dovecot/directory.conf
      - /etc/dovecot/backup.conf
      - /etc/dovecot/ldap.conf
      - /etc/ha-mail/acme.json
      - /etc/ha-mail/archive/settings.json
      - /etc/ha-mail/backup/*
      - /etc/ha-mail/dns-check-spamhaus.key
      - /etc/ha-mail/floating-address/secrets
      - /etc/ha-mail/help-desk.json
      - /etc/ha-mail/import.json
      - /etc/ha-mail/ldap/*
      - /etc/ha-mail/login-guard.key
      - /etc/ha-mail/monitoring
      - /etc/ha-mail/node-monitor.json
      - /etc/ha-mail/password-page.json
      - /etc/ha-mail/pg_service.conf
      - /etc/ha-mail/postfix.pgpass
      - /etc/ha-mail/prober.json
      - /etc/ha-mail/rspamd/secrets.conf
      - /etc/ha-mail/rspamd/senders.json
      - /etc/ha-mail/rspamd/spamhaus.conf
      - /etc/ha-mail/site.json
      - /etc/ha-mail/valkey.conf
      - /etc/ha-mail/valkey.json
      - /etc/ha-mail/webmail/pg_service.conf
      - /etc/ha-mail/webmail/settings.json
      - /etc/patroni/config.yml
      - /etc/postfix/relays/*.login
      - /etc/postsrsd.secret
      - /run/dovecot/dovecot.conf.binary # its parsed configuration, which outlasts a stop
      - /var/lib/ha-mail-acme
      - /var/lib/ha-mail-backup/.ssh
      - /var/lib/ha-mail-deploy/*.previous
      - /var/lib/ha-mail-valkey-sentinel
      - /var/lib/postgresql/.pgpass-patroni
      - /etc/ha-mail/tls/service.crt # a site's own PEM file may hold the key
      - /etc/ha-mail/tls/web
      - /etc/ha-mail/tls/*.key*

# Last, because a repeated run that still finds the node's key leaves etcd again, through this network.
- name: Leave the overlay network
  when: __overlay | default(false)
  block:
    - name: Stop the overlay network, and delete its key
      mail.ha.deploy:
        state: absent
        files:
          - {path: /etc/ha-mail/overlay/wireguard.conf}
        units:
          - {name: [ha-mail-overlay.service, ha-mail-wireguard.service]}

    - name: Delete the interface, in which the kernel keeps that key
      ansible.builtin.command:
        cmd: ip link delete hamail-wg
        removes: /sys/class/net/hamail-wg
