# In place of a handler, because a restart may have to wait for a later run. etcd reads the node's certificate for each
# connection, but the CA only at its start.
- name: Find changes that the running member has not read
  mail.ha.unit_outdated_info:
    unit: "{{ __witness_unit }}"
    files:
      - "{{ __witness_env_file }}"
      - "{{ __witness_unit_dir }}/{{ __witness_unit }}"
      - "{{ __witness_tls_dir }}/nodes-ca.crt"
    since: start
  register: __witness_outdated

- name: Start the member, and found or join the cluster if it has no data
  ansible.builtin.import_tasks: member.yml
  vars:
    # Check mode leaves no modification times.
    __witness_changed: "{{ __witness_deployed.paths | default([]) | difference([__witness_first_start_file]) }}"
    __witness_member_state: "{{ 'restarted' if __witness_outdated.files or __witness_changed else 'started' }}"

- name: Warn of what is missing
  ansible.builtin.import_tasks: warn.yml
