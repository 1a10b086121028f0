- name: Deploy or remove the ACME client
  mail.ha.deploy:
    state: "{{ __acme_state | default('present') }}"
    removes: /etc/ha-mail/acme.json
    packages: "{{ acme_packages }}"
    programs: [acme]
    files:
      - {path: /etc/ha-mail/, template: acme.json.j2, mode: '0600', secret: true}
      - {path: /etc/systemd/system/, src: [ha-mail-acme.service, ha-mail-acme.timer]}
      - path: [/var/lib/ha-mail-acme, /run/ha-mail-metrics/acme.prom, /etc/ha-mail/tls/acme-hook]
        state: absent
        purge: true
        when: "{{ __acme_state is defined }}"
    units:
      - {name: ha-mail-acme.timer}
