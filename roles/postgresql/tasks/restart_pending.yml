- name: Check whether a setting needs a restart
  ansible.builtin.uri:
    url: "{{ __postgresql_api }}/patroni"
    ca_path: "{{ __postgresql_tls_dir }}/ca.crt"
    timeout: 10
  register: __postgresql_status

# Only then, because the first member of a new site changes settings before the other members exist.
- name: Wait for a complete cluster
  ansible.builtin.include_tasks: gate.yml
  when: __postgresql_status.json.pending_restart | default(false)

# An included file instead of a block: its tasks read the cluster again, and a block's condition would be evaluated again for each task.
- name: Restart PostgreSQL of this member
  ansible.builtin.include_tasks: restart_pending_now.yml
  when:
    - __postgresql_status.json.pending_restart | default(false)
    - __postgresql_leads == (__postgresql_turn == 'leader')
