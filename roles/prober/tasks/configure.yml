- name: Deploy or remove the prober
  mail.ha.deploy:
    state: "{{ __prober_state | default('present') }}"
    removes: /etc/systemd/system/ha-mail-prober.service
    packages: "{{ prober_packages }}"
    users:
      - {name: ha-mail-prober, home: /nonexistent, shell: /usr/sbin/nologin}
    programs: [prober]
    files:
      - {path: /etc/ha-mail/, template: prober.json.j2, group: ha-mail-prober, mode: '0640', secret: true}
      - {path: /etc/systemd/system/, template: ha-mail-prober.service.j2, when: "{{ __prober_with_unit }}"}
      - {path: /run/ha-mail-metrics/prober.prom, state: absent, when: "{{ __prober_removing }}"}
    units:
      - name: ha-mail-prober.service
        restart_on:
          - /etc/ha-mail/prober.json
          - /etc/systemd/system/ha-mail-prober.service
          - /usr/local/lib/ha-mail/prober
        when: "{{ __prober_with_unit }}"
