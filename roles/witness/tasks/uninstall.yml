- name: Ask whether the cluster has replaced this member
  ansible.builtin.import_tasks: member.yml
  vars:
    __witness_state: replaced
  when: witness_members | length > 0

- name: Warn if it has not
  ansible.builtin.import_tasks: warn.yml

- name: Remove the member
  when: __witness_result.problems | default([]) | length == 0
  block:
    - name: Stop the member
      ansible.builtin.command: # noqa: command-instead-of-module
        argv: [systemctl, disable, --now, "{{ __witness_unit }}"]
        removes: "{{ __witness_unit_dir }}/{{ __witness_unit }}"

    # The configuration goes last, so that an interrupted removal is resumed.
    - name: Remove its files and data
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - "{{ __witness_unit_dir }}/{{ __witness_unit }}"
        - "{{ __witness_first_start_file }}"
        - "{{ __witness_data_dir }}"
        - "{{ __witness_env_file }}"

    - name: Reload systemd after removing the unit
      ansible.builtin.systemd_service:
        daemon_reload: true
