- name: Deploy or remove the TLS policy table
  mail.ha.deploy:
    state: "{{ __mta_sts_state | default('present') }}"
    removes: /etc/systemd/system/ha-mail-tls-policy.service
    packages: "{{ mta_sts_packages }}"
    programs: [check-tls-policy, tls-policy]
    files:
      - {path: /etc/systemd/system/, src: ha-mail-tls-policy.socket}
      - {path: /etc/systemd/system/, template: ha-mail-tls-policy.service.j2}
      - path: [/var/lib/ha-mail-tls-policy, /var/lib/private/ha-mail-tls-policy]
        state: absent
        purge: true
        when: "{{ __mta_sts_removing }}"
    units:
      - {name: ha-mail-tls-policy.socket, state: unmanaged, enabled: true}
      - name: ha-mail-tls-policy.service
        restart_on:
          - /etc/ssl/certs/ca-certificates.crt
          - /etc/systemd/system/ha-mail-tls-policy.service
          - /usr/local/lib/ha-mail/tls-policy
