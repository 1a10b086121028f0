- name: Deploy Valkey
  mail.ha.deploy:
    state: "{{ __valkey_state | default('present') }}"
    removes: /etc/systemd/system/ha-mail-valkey-agent.service
    packages: "{{ __valkey_packages }}"
    programs: [valkey-node]
    files:
      # From role certificates, which a run with --tags may have left out.
      - {path: /etc/ha-mail/tls/valkey-client.key, group: ha-mail-tls-valkey, mode: '0640', keep: true}
      - {path: /etc/systemd/system/, template: ha-mail-valkey-agent.service.j2}
      - {path: /etc/ha-mail/, template: valkey.json.j2, group: valkey, mode: '0640', secret: true}
      - path: /etc/ha-mail/
        template: valkey-proxy.cfg.j2
        group: valkey
        mode: '0640'
        secret: false
        validate: haproxy -c -f %s
        when: "{{ __valkey_has_server }}"
      - path: /etc/ha-mail/
        template: valkey.conf.j2
        group: valkey
        mode: '0640'
        secret: true
        when: "{{ __valkey_has_server }}"
      - path: /etc/systemd/system/
        template: [ha-mail-valkey-proxy.service.j2, ha-mail-valkey.service.j2]
        when: "{{ __valkey_has_server }}"
      - {path: /etc/systemd/system/, template: ha-mail-valkey-sentinel.service.j2, when: "{{ __valkey_has_sentinel }}"}
      - {path: /etc/ha-mail/tls/reload.d/valkey, src: tls-reload, mode: '0755'}
      - {path: /var/lib/ha-mail-valkey-sentinel, state: absent, purge: true, when: "{{ __valkey_removing }}"}
    units:
      # The packages enable these two.
      - {name: valkey-server.service, state: stopped, keep: true}
      - name: haproxy.service
        state: stopped
        when: "{{ not __valkey_removing and __valkey_has_server and not valkey_on_load_balancer }}"
      - name: ha-mail-valkey-sentinel.service
        state: "{{ 'started' if __valkey_has_sentinel else 'stopped' }}"
        restart_on: [/etc/ha-mail/valkey.json, /etc/systemd/system/ha-mail-valkey-sentinel.service]
        restart_handler: Restart valkey
      - name: ha-mail-valkey-proxy.service
        state: "{{ 'started' if __valkey_has_server else 'stopped' }}"
        restart_on: [/etc/ha-mail/valkey-proxy.cfg, /etc/systemd/system/ha-mail-valkey-proxy.service]
        restart_handler: Restart valkey
      - name: ha-mail-valkey.service
        state: "{{ 'started' if __valkey_has_server else 'stopped' }}"
        restart_on: [/etc/ha-mail/valkey.conf, /etc/systemd/system/ha-mail-valkey.service]
        restart_handler: Restart valkey
      - name: ha-mail-valkey-agent.service
        restart_on:
          - /etc/ha-mail/valkey.json
          - /etc/systemd/system/ha-mail-valkey-agent.service
          - /usr/local/lib/ha-mail/valkey-node
        restart_handler: Restart valkey
  register: __valkey_deployed
