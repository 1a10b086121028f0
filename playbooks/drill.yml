# A drill: breaks one part of a running cluster while mail is sent, records what clients see and what the nodes do, repairs it, and judges.
# Exit code 0 only if nothing was lost, nothing duplicated, and every service was back within the budget that the objectives give it.
#   -e drill_fault=mailserver-cut      what to break: a file of roles/drill/vars/faults
#   -e drill_target=mail2              on which host; by default the one where it does most harm
#   -e drill_hold=30                   for how many seconds; by default calculated from the predicted times
#   -e ledger_from=HOST                the host that sends the test mails; by default `outside`
# Results are in mail_state_dir/drills/<time>-<fault>/, and one line in mail_state_dir/drills/history.jsonl.
# The fault is repaired even if this process dies.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Drill
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that a fault is given
      ansible.builtin.assert:
        that: drill_fault | default('') | length > 0
        fail_msg: Nothing says what to break; name it with -e drill_fault=NAME, a file of roles/drill/vars/faults.
        quiet: true

    - name: With two sites, check the mode of this one
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_operation: A drill
        site_modes: [active]

    - name: Check that another node can take over
      ansible.builtin.assert:
        that: __only_machine == ''
        fail_msg: "{{ __only_machine }} is the only machine of its site, expected one that can take over from it. Use mail.ha.drill_site."
        quiet: true

    - name: Run the drill, and tell the next job how it went
      block:
        - name: Run the drill
          ansible.builtin.include_role:
            name: drill
      always:
        - name: Give the result to the next job
          ansible.builtin.set_stats:
            data:
              drill_result:
                fault: "{{ __drill_found.fault | default(__drill_current) | default(drill_fault) }}"
                healthy: "{{ __drill_found.ok | default(false) }}"
                lost: "{{ __drill_found.lost | default(none) }}"
                duplicated: "{{ __drill_found.duplicated | default(none) }}"
                first_problem: "{{ '' if __drill_found.ok | default(false) else __drill_found.sentences | default([__drill_unjudged]) | first }}"
          vars:
            __drill_found: "{{ __drill_verdict | default({}) }}"
            __drill_unjudged: It ended before it could be judged; its output says why.

- name: Publish the time of the drill
  hosts: monitors
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Send the time of a passed drill to the monitors
      ansible.builtin.include_tasks: tasks/publish-metrics.yml
      vars:
        __publish_name: drill
        __publish_lines: ["ha_mail_drill_last_success_timestamp_seconds {{ now().timestamp() | int }}"]
      when:
        - __monitored
        - hostvars['localhost']['__drill_verdict'].ok | default(false)
