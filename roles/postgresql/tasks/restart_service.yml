- name: Wait for a complete cluster
  ansible.builtin.import_tasks: gate.yml

# In the round of the replicas the leader does nothing. In the round of the leader a new leader does nothing, because it was restarted before.
- name: Restart this member
  ansible.builtin.include_tasks: restart_service_now.yml
  when:
    - __postgresql_leads == (__postgresql_turn == 'leader')
    - __postgresql_restarted | default({}) is not changed
