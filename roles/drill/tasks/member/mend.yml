- name: Repair the fault
  ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
  vars:
    run_playbook: drill-firewall.yml
    run_playbook_log: "{{ __drill_evidence }}/drill-firewall-mend-{{ __drill_run_number }}.log"
    # A firewall that cannot be reached repairs itself meanwhile.
    run_playbook_tries: "{{ drill_margin | int // 5 }}"
    run_playbook_pause: 5
    run_playbook_vars:
      drill_firewall_member: "{{ __drill_targets[0].name }}"
      drill_firewall_step: mend
      drill_firewall_times: "{{ __drill_evidence }}/times"

- name: Save the times of fault and repair
  ansible.builtin.set_fact:
    __drill_begun: "{{ __drill_member_times[0] }}"
    __drill_ended: "{{ __drill_member_times[1] }}"
  vars:
    __drill_member_times: "{{ lookup('ansible.builtin.file', __drill_evidence ~ '/times').splitlines() }}"
