- name: Name this drill
  ansible.builtin.set_fact:
    __drill_name: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}-{{ drill_fault }}"
    __drill_hit: []
    __drill_verdicts: []

- name: Take the cluster lock
  ansible.builtin.include_tasks: "{{ role_path }}/../../playbooks/tasks/lock.yml"
  vars:
    lock_operation: drill {{ __drill_name }}

- name: Create the directory for the evidence
  ansible.builtin.file:
    path: "{{ __drill_evidence }}"
    state: directory
    mode: '0755'
