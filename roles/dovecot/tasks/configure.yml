- name: Declare the runtime files of the duplicate check
  mail.ha.deploy:
    files:
      - {path: /etc/tmpfiles.d/, src: ha-mail-deliveries.conf}
    probes:
      - test -L /run/dovecot/sieve-execute/replicator && test "$(stat --format=%U /run/ha-mail-deliveries)" = vmail

- name: Create them
  ansible.builtin.command: systemd-tmpfiles --create ha-mail-deliveries.conf
  changed_when: false

- name: Deploy Dovecot
  mail.ha.deploy:
    packages: "{{ dovecot_packages }}"
    # For Dovecot's sockets. Postfix drops its supplementary groups, and may be installed later.
    groups: [{name: postfix}, {name: ha-mail-tls-service}]
    programs: [delivered-already, end-sessions, quota-warning, sieve-sendmail]
    files:
      - {path: /etc/dovecot/, template: [directory.conf.j2, backup.conf.j2], mode: '0600', secret: true}
      - {path: /etc/dovecot/, template: replicator.lua.j2, when: "{{ dovecot_replicator_port | int > 0 }}"}
      - {path: /etc/dovecot/, template: replicator.conf.j2}
      - path: /etc/ha-mail/
        template: pg_service.conf.j2
        group: "{{ 'ha-mail-replicator' if dovecot_replicator_port | int else 'root' }}"
        mode: '0640'
        secret: true
      - {path: /etc/dovecot/, template: once.sieve.j2}
      - {path: /etc/dovecot/, src: locked.sieve}
      - path: "{{ __dovecot_sieve_dir }}"
        state: directory
        owner: vmail
        group: vmail
        mode: '0750'
        notify: Reload dovecot
      - {path: "{{ __dovecot_last_logins }}", state: directory, owner: vmail, group: vmail, mode: '0700'}
      - {path: /etc/ha-mail/disk-full.dovecot.conf, template: disk-full.conf.j2}
      # Not in reload_on, because Dovecot writes to it.
      - path: "{{ __dovecot_junk_spool }}"
        content: ''
        force: false
        owner: dovecot
        mode: '0600'
        notify: Reload dovecot
        when: "{{ dovecot_internet }}"
      - {path: /etc/dovecot/, template: [junk.sieve.j2, openssl.conf.j2], when: "{{ dovecot_internet }}"}
      - path: /etc/systemd/system/
        template: [ha-mail-junk-learning.service.j2, ha-mail-junk-learning.timer.j2]
        notify: Reload dovecot
        when: "{{ dovecot_internet }}"
      # After the files that it includes.
      - {path: /etc/dovecot/, template: dovecot.conf.j2, validate: doveconf -n -c %s}
      - {path: "{{ dovecot_tls_dir }}/reload.d/dovecot", src: tls-reload, mode: '0755'}
      # Overrides 60-ha-mail.conf of role base.
      - {path: /etc/sysctl.d/70-dovecot.conf, template: sysctl.conf.j2}
      - {path: /etc/systemd/system/dovecot.service.d, state: directory}
      - {path: /etc/systemd/system/dovecot.service.d/ha-mail.conf, template: unit.conf.j2}
    units:
      # First, or Dovecot could not listen on the seats that other nodes hold.
      - {name: systemd-sysctl.service, restart_on: [/etc/sysctl.d/70-dovecot.conf]}
      - name: dovecot.service
        restart_on:
          - /etc/sysctl.d/70-dovecot.conf
          - /etc/systemd/system/dovecot.service.d/ha-mail.conf
          # A reload fails on the settings of a plugin that was installed after the start.
          - /var/lib/dpkg/info/dovecot-ldap*.list
        restart_handler: Restart dovecot
        reload_on:
          - /etc/dovecot/*.conf
          - /etc/dovecot/*.sieve
          - /etc/dovecot/replicator.lua
          - /etc/ha-mail/disk-full.dovecot.conf
          - /etc/ha-mail/pg_service.conf
          - /etc/ha-mail/tls/*.crt
        reload_handler: Reload dovecot
  register: __dovecot_deployed
