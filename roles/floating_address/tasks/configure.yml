- name: Deploy the floating address daemon
  mail.ha.deploy:
    state: "{{ __floating_address_state | default('present') }}"
    removes: /usr/local/lib/ha-mail/floating-address
    packages: "{{ floating_address_packages }}"
    programs: [floating-address]
    files:
      - {path: /etc/ha-mail/floating-address, state: directory, mode: '0700', purge: true}
      - {path: /etc/ha-mail/floating-address/secrets, state: directory, mode: '0700', only: ['.*']}
      - path: /etc/ha-mail/floating-address/secrets/{item}
        each: "{{ floating_address_secrets | default({}) | list }}"
        template: secret.j2
        mode: '0600'
        secret: true
      - {path: /etc/ha-mail/floating-address/, template: settings.json.j2, mode: '0600', secret: false}
      - {path: /etc/systemd/system/, src: ha-mail-floating-address.service}
    units:
      - name: ha-mail-floating-address.service
        restart_on:
          - /etc/ha-mail/floating-address/settings.json
          - /etc/systemd/system/ha-mail-floating-address.service
          - /usr/local/lib/ha-mail/floating-address
