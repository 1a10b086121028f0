- name: Deploy or remove the DNS check
  mail.ha.deploy:
    state: "{{ __dns_check_state | default('present') }}"
    removes: /etc/systemd/system/ha-mail-dns-check.timer
    packages: "{{ dns_check_packages }}"
    programs: [check-dns]
    files:
      - {path: /etc/ha-mail/, template: dns-check.json.j2}
      - {path: /etc/systemd/system/, template: [ha-mail-dns-check.service.j2, ha-mail-dns-check.timer.j2]}
      - {path: /run/ha-mail-metrics/dns-check.prom, state: absent, when: "{{ __dns_check_state is defined }}"}
    units:
      - {name: ha-mail-dns-check.timer}
      - {name: ha-mail-dns-check.service, state: unmanaged}
