# After Dovecot's configuration, which the canary tests. None of this restarts Dovecot.
- name: Deploy the canary for new Dovecot packages
  mail.ha.deploy:
    programs: [dovecot-canary]
    files:
      - {path: /etc/ha-mail/, template: dovecot-canary.json.j2}
      - {path: /etc/systemd/system/dovecot.service.d/ha-mail-canary.conf, src: canary-unit.conf}
      - {path: /etc/apt/apt.conf.d/61ha-mail-dovecot-canary, src: canary-apt.conf}
    probes:
      - grep -Eq '"(passed|accepted)"' /var/lib/ha-mail-dovecot-canary/record.json

- name: Verify that Dovecot's packages work with the replicator
  ansible.builtin.command: /usr/local/lib/ha-mail/dovecot-canary
  register: __dovecot_canary
  changed_when: __dovecot_canary.stdout != ''
  when: not ansible_check_mode
