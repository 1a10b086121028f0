- name: Deploy or remove rspamd
  mail.ha.deploy:
    state: "{{ __rspamd_state | default('present') }}"
    removes: /etc/ha-mail/rspamd
    packages: "{{ rspamd_packages }}"
    # The units need these before Postfix and monitoring are installed.
    groups: [{name: postfix}, {name: ha-mail-metrics}]
    programs: [check-rspamd, check-rspamd-settings, sender-lookup]
    files:
      - {path: [/etc/ha-mail/rspamd, /etc/ha-mail/rspamd/ha_mail], state: directory, purge: true}
      - path: /etc/ha-mail/rspamd/ha_mail/
        src: "{{ query('ansible.builtin.fileglob', role_path ~ '/files/ha_mail/*.lua') | sort }}"
      - {path: /etc/ha-mail/rspamd/, src: reload.sh}
      - path: /etc/ha-mail/rspamd/
        template: [secrets.conf.j2, senders.json.j2]
        group: _rspamd
        mode: '0640'
        secret: true
      - {path: /etc/ha-mail/rspamd/, template: suffixes.j2, when: "{{ rspamd_public_suffixes | length > 0 }}"}
      - path: /etc/ha-mail/rspamd/
        template: spamhaus.conf.j2
        group: _rspamd
        mode: '0640'
        secret: true
        when: "{{ rspamd_public_services and rspamd_spamhaus_key is truthy }}"
      # Its validation reads the files above.
      - {path: /etc/ha-mail/rspamd/, template: rspamd.conf.j2, validate: rspamadm configtest --config=%s}
      - path: /etc/ha-mail/rspamd/spamhaus.conf
        state: absent
        when: "{{ not (rspamd_public_services and rspamd_spamhaus_key) }}"
      - path: /etc/ha-mail/rspamd/
        template: extra.conf.j2
        validate: /usr/local/lib/ha-mail/check-rspamd-settings %s
        when: "{{ rspamd_extra_settings is truthy }}"
      - {path: /etc/ha-mail/rspamd/extra.conf, state: absent, when: "{{ rspamd_extra_settings is falsy }}"}
      - path: /etc/systemd/system/
        src: [units/ha-mail-senders.socket, units/ha-mail-senders.service, units/rspamd.service]
      - {path: /run/ha-mail-metrics/senders.prom, state: absent, when: "{{ __rspamd_removing }}"}
      # From before_packages.yml.
      - {path: /etc/systemd/system/rspamd.service.d/ha-mail-new.conf, state: absent, prune: true}
    units:
      - {name: ha-mail-senders.socket}
      - name: ha-mail-senders.service
        state: unmanaged
        restart_on:
          - /etc/ha-mail/rspamd/senders.json
          - /etc/systemd/system/ha-mail-senders.service
          - /usr/local/lib/ha-mail/sender-lookup
        restart_handler: Restart ha-mail-senders
      - name: rspamd.service
        restart_on: [/etc/systemd/system/rspamd.service]
        restart_handler: Restart rspamd
        reload_on:
          - /etc/ha-mail/rspamd/ha_mail/*
          - /etc/ha-mail/rspamd/extra.conf
          - /etc/ha-mail/rspamd/rspamd.conf
          - /etc/ha-mail/rspamd/secrets.conf
          - /etc/ha-mail/rspamd/spamhaus.conf
          - /etc/ha-mail/rspamd/suffixes
        reload_handler: Reload rspamd
