- name: Ask whether the cluster has replaced this member
  ansible.builtin.import_tasks: member.yml
  vars:
    __witness_member_state: replaced
  when: witness_members | length > 0

- name: Warn if it has not
  ansible.builtin.import_tasks: warn.yml

- name: Remove the member and its data
  ansible.builtin.import_tasks: configure.yml
  vars: {__witness_state: absent}
  when: __witness_result.problems | default([]) | length == 0
