- name: Write the configuration
  ansible.builtin.template:
    src: witness.env.j2
    dest: "{{ __witness_env_file }}"
    mode: '0644'
  register: __witness_env

- name: Write the unit
  ansible.builtin.template:
    src: ha-mail-witness.service.j2
    dest: "{{ __witness_unit_dir }}/{{ __witness_unit }}"
    mode: '0644'
  register: __witness_unit_file

- name: Remove the settings of an interrupted first start
  ansible.builtin.file:
    path: "{{ __witness_first_start_file }}"
    state: absent

- name: Enable the unit
  ansible.builtin.systemd_service:
    name: "{{ __witness_unit }}"
    enabled: true
    daemon_reload: true # also after a run that was killed after it wrote the unit
  when: not (ansible_check_mode and __witness_unit_file is changed)

# In place of a handler, because a restart may have to wait for a later run. etcd reads the node's certificate for each
# connection, but the CA only at its start.
- name: Find changes that the running member has not read
  mail.ha.unit_outdated_info:
    unit: "{{ __witness_unit }}"
    files:
      - "{{ __witness_env_file }}"
      - "{{ __witness_unit_dir }}/{{ __witness_unit }}"
      - "{{ __witness_tls_dir }}/ca.crt"
    since: start
  register: __witness_outdated

- name: Start the member, and found or join the cluster if it has no data
  ansible.builtin.import_tasks: member.yml
  vars:
    __witness_state: >-
      {{ 'restarted' if __witness_outdated.files or __witness_env is changed or __witness_unit_file is changed
         else 'started' }}

- name: Warn of what is missing
  ansible.builtin.import_tasks: warn.yml
