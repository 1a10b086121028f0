---
- name: Check the size limits of deleted mail
  ansible.builtin.assert:
    that: dovecot_deleted_limit_mb | int >= 0 and dovecot_deleted_fallback_limit_mb | int > 0
    fail_msg: >-
      dovecot_deleted_limit_mb is {{ dovecot_deleted_limit_mb }} and dovecot_deleted_fallback_limit_mb is
      {{ dovecot_deleted_fallback_limit_mb }}, expected 0 (the account's quota) or more, and 1 or more. To keep no
      deleted mail, set dovecot_deleted_days to 0.
    quiet: true

# Before the hook goes, without which the canary would keep Dovecot from starting.
- name: Remove the canary from a node with a shared store
  mail.ha.deploy:
    state: absent
    removes: /etc/ha-mail/dovecot-canary.json
    files:
      - path:
          - /etc/apt/apt.conf.d/61ha-mail-dovecot-canary
          - /etc/systemd/system/dovecot.service.d/ha-mail-canary.conf
          - /etc/ha-mail/dovecot-canary.json
      - {path: /var/lib/ha-mail-dovecot-canary, state: directory, purge: true}
  when: not dovecot_replicator_port | int

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Apply pending changes
  ansible.builtin.meta: flush_handlers

- name: Start the health service and the repair timers
  ansible.builtin.import_tasks: helpers.yml

- name: Run the canary
  ansible.builtin.import_tasks: canary.yml
  when: dovecot_replicator_port | int > 0

- name: Check that Dovecot is healthy
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
