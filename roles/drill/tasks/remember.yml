- name: Add a line to the history
  ansible.builtin.lineinfile:
    path: "{{ drill_evidence_dir }}/history.jsonl"
    line: >-
      {{ {'name': __drill_name, 'fault': __drill_fault, 'allowance': drill_allowance | float, 'ledger': __drill_ledger_words.ledger_overrides,
          'runs': __drill_own_runs | length,
          'targets': __drill_own_runs | map(attribute='targets') | flatten}
         | combine({'ok': __drill_outcome.ok, 'rows': __drill_outcome.rows, 'lost': __drill_outcome.lost,
                    'duplicated': __drill_outcome.duplicated, 'sentences': __drill_outcome.sentences,
                    'steps': __drill_outcome.steps | default([])}) | to_json }}
    create: true
    mode: '0644'
