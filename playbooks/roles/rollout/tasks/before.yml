# Sets __rollout_before. A change must keep what passes here; what fails already says nothing about it.
- name: Undo an interrupted rollout
  mail.ha.node_rollout:
    state: started
    roles: "{{ __rollout_roles }}"
    seats: "{{ __rollout_seats }}"
  register: __rollout_state

- name: Load the restored rules of the host firewall
  ansible.builtin.include_role: {name: host_firewall, tasks_from: apply}
  when: "'host_firewall' in __rollout_state.restored"

- name: Provide the probe accounts
  ansible.builtin.include_tasks: accounts.yml
  when:
    - __rollout_accounts_tried is not defined and (not __monitored or 'prober' in __site_applied | default([]))
    - not __monitored or 'prober' not in __rotation_switched # the running probers still have the old password

# The repair of a site that is down waits for the long timeout only once.
- name: Check the node
  ansible.builtin.import_tasks: check.yml
  vars:
    __rollout_check_seconds: "{{ 5 if __rollout_down | default(false) else 20 }}"

- name: Note what passes before the change
  ansible.builtin.set_fact:
    __rollout_before: "{{ __rollout_checked.results | default([]) | mail.ha.rollout_verdict }}"
    __rollout_had_seats: "{{ __rollout_state.held_seats | length > 0 }}"

- name: Show what fails before the change
  mail.ha.show:
    text: >-
      WARNING: before the change, {{ inventory_hostname }} fails these checks:
      {{ __rollout_before.failures | join('; ') }}
  when: __rollout_before.failures | length > 0
