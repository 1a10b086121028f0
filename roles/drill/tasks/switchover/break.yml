# The planned way is a playbook, which waits until the switchover is complete.
- name: Save the time of the start
  ansible.builtin.set_fact:
    __drill_begun: "{{ now().timestamp() }}"

- name: Make the other firewall active
  ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
  vars:
    run_playbook: switchover-firewalls.yml
    run_playbook_vars: {__release_skip: true} # the drill has checked, and its clock is running
    run_playbook_log: "{{ __drill_evidence }}/switchover-firewalls-{{ __drill_run_number }}.log"
