# For a rescue section. Sets __rollout_failure to the text for the operator.
- name: Put back the previous files
  mail.ha.node_rollout:
    state: restored
    roles: "{{ __rollout_roles }}"
    seats: "{{ __rollout_seats }}"
  register: __rollout_state

- name: Load the restored rules of the host firewall
  ansible.builtin.include_role: {name: host_firewall, tasks_from: apply}
  when: "'host_firewall' in __rollout_state.restored"

- name: Check the node with its previous files
  ansible.builtin.import_tasks: check.yml
  vars:
    __rollout_check_seconds: "{{ 2 * __rollout_timeout_seconds }}"
    __rollout_retry_seconds: 30 # a daemon may still be reading its files
    __rollout_expected: "{{ __rollout_before.passed }}"

- name: Describe the failure
  ansible.builtin.set_fact:
    __rollout_failure: "{{ lookup('ansible.builtin.template', 'failure.txt.j2') }}"
  vars:
    __rollout_remaining: >-
      {{ __rollout_state.errors
         + (__rollout_checked.results | default([]) | mail.ha.rollout_verdict(__rollout_before)).failures }}
