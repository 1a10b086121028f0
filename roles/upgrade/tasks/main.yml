- name: Begin to count
  ansible.builtin.set_fact:
    __upgrade_done: []
    __upgrade_waits: []
    __upgrade_caller_has_lock: "{{ hostvars['localhost'].__lock | default({}) | length > 0 }}"

- name: Take or confirm the cluster lock
  ansible.builtin.include_tasks: "{{ role_path }}/../../playbooks/tasks/lock.yml"

# All databases at once, for the leader changes it. Else the first replica would wait for a leader whose turn is last. What nodes have asked until now is
# still answered.
- name: Bring the directory up to date first, because the new configuration of the nodes may need it
  ansible.builtin.include_tasks: "{{ __upgrade_run_playbook }}"
  vars:
    run_playbook: site.yml
    run_playbook_limit: [--limit=databases, --tags=directory]
  when: upgrade_turns | selectattr('configure') | list | length > 0

- name: Upgrade one node after the other
  ansible.builtin.include_tasks: turn.yml
  loop: "{{ upgrade_turns }}"
  loop_control:
    loop_var: __upgrade_turn
    label: "{{ __upgrade_turn.node }}"

- name: Say which wait for the next run
  mail.ha.show:
    text: "The window {{ upgrade_window }} ends before they would be ready, so they wait for the next run: {{ __upgrade_waits | join(', ') }}."
  when: __upgrade_waits | length > 0

- name: Release the cluster lock
  ansible.builtin.include_tasks: "{{ role_path }}/../../playbooks/tasks/unlock.yml"
  when: not __upgrade_caller_has_lock
