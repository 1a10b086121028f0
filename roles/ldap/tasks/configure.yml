- name: Deploy the LDAP proxy and synchronization
  mail.ha.deploy:
    state: "{{ __ldap_state | default('present') }}"
    removes: /etc/ha-mail/ldap
    packages: "{{ ldap_packages }}"
    users:
      - {name: ha-mail-ldap, home: /nonexistent, shell: /usr/sbin/nologin}
    programs: [ldap-sync]
    files:
      - {path: /etc/ha-mail/ldap, state: directory, purge: true}
      - {path: /etc/ha-mail/ldap/, template: settings.json.j2, group: ha-mail-ldap, mode: '0640', secret: true}
      - {path: /etc/ha-mail/ldap/, template: ca.crt.j2, group: ha-mail-ldap, mode: '0640'}
      - {path: /etc/ha-mail/ldap/, template: proxy.cfg.j2, validate: haproxy -c -f %s}
      - path: /etc/systemd/system/
        template: [ha-mail-ldap-proxy.service.j2, ha-mail-ldap-sync.service.j2, ha-mail-ldap-sync.timer.j2]
      # Role dovecot includes it, and reloads Dovecot if it is newer.
      - {path: /etc/dovecot/ldap.conf, template: dovecot.conf.j2, mode: '0600', secret: true}
      - {path: /run/ha-mail-metrics/ldap.prom, state: absent, when: "{{ __ldap_state | default('') == 'absent' }}"}
    units:
      # The package enables its own instance.
      - {name: haproxy.service, state: stopped, keep: true, when: "{{ not ldap_on_load_balancer }}"}
      - name: ha-mail-ldap-proxy.service
        restart_on:
          - /etc/ha-mail/ldap/proxy.cfg
          - /etc/ha-mail/ldap/ca.crt
          - /etc/systemd/system/ha-mail-ldap-proxy.service
        restart_handler: Restart ha-mail-ldap-proxy
      - {name: ha-mail-ldap-sync.timer}
      - {name: ha-mail-ldap-sync.service, state: unmanaged}
