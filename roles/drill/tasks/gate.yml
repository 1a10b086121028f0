# Checks that the cluster is fully redundant, with playbooks/check-health.yml.
- name: Check that the cluster is fully redundant
  ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
  vars:
    run_playbook: check-health.yml
    run_playbook_vars: "{{ {'check_health_json': __drill_evidence ~ '/health-' ~ __drill_gate ~ '.json'} | combine(__drill_gate_words | default({})) }}"
    run_playbook_log: "{{ __drill_evidence }}/check-health-{{ __drill_gate }}.log"
    run_playbook_tries: "{{ __drill_gate_tries }}"
    # The check is work for every node, also for one that is still healing.
    run_playbook_pause: 10
    # In a lab the nodes share the control node's processors. The check must not slow down a cluster that is short of them.
    run_playbook_nice: "{{ 0 if __drill_gate == 'before' else 10 }}"
