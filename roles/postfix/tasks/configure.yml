# Compared on the node, because Ansible can lose the output of a slow command, which would restart Postfix.
- name: Compare the settings whose change needs a restart
  ansible.builtin.shell:
    cmd: test "$(postconf -h {{ __postfix_restart_parameters | join(' ') }})" = "$(cat)"
    stdin: "{{ __postfix_restart_parameters.values() | join('\n') }}"
  register: __postfix_compared
  changed_when: false
  failed_when: __postfix_compared.rc not in [0, 1]
  check_mode: false

# The spam guard's socket belongs to the user postfix, and Postfix must find it when it reads its new configuration.
- name: Deploy the spam guard
  ansible.builtin.import_tasks: spam_guard.yml
  when: postfix_internet

- name: Deploy Postfix
  mail.ha.deploy:
    packages: "{{ postfix_packages + (['libsasl2-modules'] if __postfix_relay_logins else []) }}"
    programs:
      [check-outbound, check-postfix, check-postfix-settings, list-policy, lmtp-tunnel, postfix-repeats,
       postfix-reroute]
    files:
      - {path: [/etc/postfix/directory, /etc/systemd/system/postfix.service.d], state: directory}
      # libpq reads it for each new connection of proxymap, and refuses it if anyone but its owner can read it.
      - {path: /etc/ha-mail/, template: postfix.pgpass.j2, owner: postfix, mode: '0600', secret: true}
      - {path: '/etc/postfix/senders/{item.name}', template: senders.j2, each: "{{ __postfix_sender_lists }}"}
      - {path: '/etc/postfix/relays/{item.name}.crt', template: relay.crt.j2, each: "{{ __postfix_relay_cas }}"}
      - path: '/etc/postfix/relays/{item.name}.login'
        template: relay.login.j2
        each: "{{ __postfix_relay_logins }}"
        mode: '0600'
        secret: true
      - {path: /etc/postfix/relays/, template: routes.json.j2}
      # Only for its validation. main.cf has the same lines, but cannot be checked before the files that it names exist.
      - path: /etc/postfix/extra-settings.checked
        content: "{{ '' | mail.ha.with_extra_settings('postfix', postfix_extra_settings) }}"
        validate: /usr/local/lib/ha-mail/check-postfix-settings %s
        when: "{{ postfix_extra_settings is truthy }}"
      - {path: /etc/postfix/extra-settings.checked, state: absent, when: "{{ postfix_extra_settings is falsy }}"}
      - {path: '/etc/postfix/{item.dest}', template: '{item.src}', each: "{{ __postfix_files }}"}
      - {path: /etc/ha-mail/tls/reload.d/postfix, src: reload-hook, mode: '0755'}
      - {path: /etc/systemd/system/postfix.service.d/ha-mail.conf, src: unit.conf}
      - {path: /etc/systemd/system/, src: [ha-mail-repeats.socket, ha-mail-repeats.service]}
      - {path: /etc/systemd/system/, src: ha-mail-list-policy.socket}
      - {path: /etc/systemd/system/, template: [ha-mail-list-policy.service.j2, ha-mail-lmtp-tunnel.service.j2]}
    units:
      # Before Postfix, which defers deliveries while this service does not answer.
      - {name: [ha-mail-repeats.socket, ha-mail-list-policy.socket]}
      - name: ha-mail-list-policy.service
        state: unmanaged
        restart_on: [/usr/local/lib/ha-mail/list-policy, /etc/systemd/system/ha-mail-list-policy.service]
      - name: ha-mail-repeats.service
        state: unmanaged
        restart_on: [/usr/local/lib/ha-mail/postfix-repeats, /etc/systemd/system/ha-mail-repeats.*]
      - name: ha-mail-lmtp-tunnel.service
        restart_on: [/usr/local/lib/ha-mail/lmtp-tunnel, /etc/systemd/system/ha-mail-lmtp-tunnel.service]
      - name: postfix.service
        restart_on: "{{ ['/etc/postfix/main.cf'] if __postfix_compared.rc else [] }}"
        restart_handler: Restart postfix
        reload_on:
          - /etc/postfix/*.cf
          - /etc/postfix/directory/*.cf
          - /etc/postfix/senders/*
          - /etc/postfix/relays/*
          - /etc/ha-mail/tls/service.crt
        reload_handler: Reload postfix
