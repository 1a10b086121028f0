---
- name: Check the size limits of deleted mail
  ansible.builtin.assert:
    that: dovecot_deleted_limit_mb | int >= 0 and dovecot_deleted_fallback_limit_mb | int > 0
    fail_msg: >-
      dovecot_deleted_limit_mb is {{ dovecot_deleted_limit_mb }} and dovecot_deleted_fallback_limit_mb is
      {{ dovecot_deleted_fallback_limit_mb }}, expected 0 (the account's quota) or more, and 1 or more. To keep no
      deleted mail, set dovecot_deleted_days to 0.
    quiet: true

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Apply pending changes
  ansible.builtin.meta: flush_handlers

- name: Start the health service and the repair timers
  ansible.builtin.import_tasks: helpers.yml

- name: Check that Dovecot is healthy
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
