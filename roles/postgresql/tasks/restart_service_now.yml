- name: Switch to another leader first
  ansible.builtin.command:
    argv: [patronictl, switchover, "{{ postgresql_patroni_scope }}", --leader, "{{ __postgresql_self.name }}", --force]
  changed_when: true
  when: __postgresql_turn == 'leader' and postgresql_members | length > 1

- name: Wait until all members follow the new leader
  ansible.builtin.import_tasks: gate.yml

- name: Restart Patroni and with it PostgreSQL
  ansible.builtin.systemd_service:
    name: patroni.service
    state: restarted
  register: __postgresql_restarted

- name: Wait until the member is up again
  ansible.builtin.import_tasks: health.yml
