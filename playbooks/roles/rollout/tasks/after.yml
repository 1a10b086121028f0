# Fails unless the node passes all that __rollout_before has.
- name: Find the seats of the node
  mail.ha.node_rollout:
    state: query
    roles: "{{ __rollout_roles }}"
    seats: "{{ __rollout_seats }}"
    seat_timeout: "{{ 30 if __rollout_role and __rollout_had_seats else 0 }}"
  register: __rollout_state

- name: Check the node
  ansible.builtin.import_tasks: check.yml
  vars:
    __rollout_check_seconds: "{{ __rollout_timeout_seconds }}"
    __rollout_expected: "{{ __rollout_before.passed }}"

- name: Check that the node still carries mail
  ansible.builtin.assert:
    that: __rollout_failures | length == 0
    fail_msg: "{{ __rollout_failures | join('\n') }}"
    quiet: true
  vars:
    __rollout_failures: >-
      {{ (__rollout_checked.results | default([]) | mail.ha.rollout_verdict(__rollout_before)).failures
         + (['it has lost all its seats'] if __rollout_role and __rollout_had_seats and not __rollout_state.held_seats
            else []) }}
