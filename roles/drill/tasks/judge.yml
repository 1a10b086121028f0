- name: Collect the nodes' journals
  ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
  vars:
    run_playbook: collect-journals.yml
    run_playbook_log: "{{ __drill_evidence }}/collect-journals.log"
    run_playbook_vars: {collect_since: "{{ __drill_done[0].begun }}", collect_until: "{{ __drill_whole }}", collect_to: "{{ __drill_evidence }}"}

- name: Save all events in order
  ansible.builtin.copy:
    content: "{{ (__drill_events + __drill_end + __drill_theirs + __drill_runner) | sort(attribute='time') | map('to_json') | join('\n') }}\n"
    dest: "{{ __drill_evidence }}/events.jsonl"
    mode: '0644'
  vars:
    __drill_end: [{time: "{{ __drill_whole | float }}", kind: recovery, text: fully redundant again}]
    __drill_journals: "{{ query('ansible.builtin.fileglob', __drill_evidence ~ '/journal-*') }}"
    __drill_theirs: "{{ query('ansible.builtin.file', *__drill_journals) | join('\n') | mail.ha.drill_events }}"
    __drill_runner: >-
      {{ (lookup('ansible.builtin.file', drill_runner_events).splitlines() | select | map('from_json') | list)
         if drill_runner_events | length > 0 else [] }}

- name: Make the ledger's report
  ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
  vars:
    run_playbook: ledger-report.yml
    run_playbook_log: "{{ __drill_evidence }}/ledger-report.log"
    run_playbook_vars:
      ledger_name: "{{ __drill_name }}"
      ledger_from: "{{ drill_prober }}"
      ledger_events: "{{ __drill_evidence }}/events.jsonl"
      ledger_judge: false
      __ledger_results: "{{ __drill_ledger_results }}"

- name: Copy the report to the evidence
  ansible.builtin.copy:
    src: "{{ __drill_ledger_results }}"
    dest: "{{ __drill_evidence }}/"
    mode: '0644'

- name: Collect what the monitors saw
  ansible.builtin.import_tasks: monitors.yml
  when: drill_monitors | length > 0

- name: Judge each fault
  ansible.builtin.include_tasks: verdict.yml
  loop: "{{ __drill_sequence }}"
  loop_control:
    loop_var: __drill_fault

- name: Use the first failed verdict, if any, as the drill's result
  ansible.builtin.set_fact:
    __drill_verdict: "{{ __drill_verdicts | sort(attribute='ok') | first }}"

- name: Check the verdict
  ansible.builtin.assert:
    that: __drill_verdict.ok
    fail_msg: "{{ __drill_verdict.sentences | join(' ') }}"
    quiet: true
