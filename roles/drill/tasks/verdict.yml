# Judges the runs of one fault. A lost message counts against every fault under that ledger.
- name: Read the fault
  ansible.builtin.import_tasks: read.yml

- name: Compare measured, predicted and allowed times
  mail.ha.drill_verdict_info:
    fault: "{{ __drill_fault }}"
    failures: "{{ drill_failures }}"
    directory: "{{ __drill_evidence }}"
    runs: "{{ __drill_own_runs }}"
    baseline_until: "{{ __drill_done[0].begun }}"
    allowance: "{{ drill_allowance }}"
    sessions_live: "{{ __drill_sessions_live }}"
    closed: >-
      {{ __drill_closed
         | combine(__drill_closed_shared if 'store-brick-killed' in drill_failures | map(attribute='fault') else {}) }}
    monitoring: "{{ __drill_monitoring if drill_monitors else omit }}"
  register: __drill_judged

- name: Save the verdict
  ansible.builtin.copy:
    content: "{{ item.content }}"
    dest: "{{ __drill_evidence }}/verdict{{ '-' ~ __drill_fault if __drill_sequence[1:] else '' }}.{{ item.type }}"
    mode: '0644'
  loop:
    - {type: json, content: "{{ __drill_verdict_kept | to_nice_json(sort_keys=false) }}\n"}
    - {type: md, content: "{{ __drill_verdict_words | join('\n') }}\n"}
  loop_control:
    label: "{{ item.type }}"
  vars:
    __drill_verdict_kept: >-
      {{ __drill_judged | dict2items
         | selectattr('key', 'in', ['ok', 'rows', 'steps', 'lost', 'duplicated', 'sentences', 'monitoring', 'arguments'])
         | items2dict }}

- name: Add the verdict to the history
  ansible.builtin.include_tasks: remember.yml
  vars:
    __drill_outcome: "{{ __drill_judged }}"

- name: Show the verdict
  mail.ha.show:
    text: "{{ __drill_verdict_words + ['Evidence: ' ~ __drill_evidence ~ ', where report.html shows the time line'] }}"

- name: Add the verdict to those of the other faults
  ansible.builtin.set_fact:
    __drill_verdicts: "{{ __drill_verdicts + [__drill_judged | combine({'fault': __drill_fault})] }}"
