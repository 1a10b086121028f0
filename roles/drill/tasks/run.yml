- name: Run the fault under the ledger
  block:
    # Preparing a node may disturb mail, so it comes before the ledger, but not before it is known that the ledger can start.
    - name: Check that the ledger can start
      ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
      vars:
        run_playbook: ledger-start.yml
        run_playbook_log: "{{ __drill_evidence }}/ledger-start-rehearsal.log"
        run_playbook_vars: "{{ __drill_ledger_words | combine({'ledger_rehearse': true}) }}"
      when: __drill_prepare | length > 0

    - name: Choose the node and prepare it
      ansible.builtin.include_tasks: target.yml
      when: __drill_prepare | length > 0

    - name: Check that the cluster is fully redundant after the preparation
      ansible.builtin.include_tasks: gate.yml
      vars:
        __drill_gate: prepared
        __drill_gate_tries: "{{ drill_deadline | int // 25 }}"
      when: __drill_prepare | length > 0

    - name: Start the ledger
      ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
      vars:
        run_playbook: ledger-start.yml
        run_playbook_log: "{{ __drill_evidence }}/ledger-start.log"
        run_playbook_vars: "{{ __drill_ledger_words }}"

    - name: Check that the ledger runs
      ansible.builtin.include_tasks: watched.yml
      vars:
        __drill_moment: right after its start

    - name: Choose the node
      ansible.builtin.include_tasks: target.yml
      when: __drill_prepare | length == 0

    - name: Break and repair, as often as asked
      ansible.builtin.include_tasks: once.yml
      loop: "{{ range(1, __drill_all_runs | int + 1) | list }}"
      loop_control:
        loop_var: __drill_run_number
        label: run {{ __drill_run_number }} of {{ __drill_all_runs }}
      vars:
        __drill_all_runs: "{{ drill_runs | int * __drill_sequence | length }}"
        __drill_fault: "{{ __drill_sequence[(__drill_run_number - 1) // drill_runs | int] }}"
  always:
    - name: Clean up
      block:
        - name: Stop the ledger
          ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
          vars:
            run_playbook: ledger-stop.yml
            run_playbook_log: "{{ __drill_evidence }}/ledger-stop.log"
            run_playbook_vars: {ledger_name: "{{ __drill_name }}", ledger_from: "{{ drill_prober }}"}
          when: __drill_services is defined and __drill_ledger_state == 'running'
      always:
        - name: Undo the preparation of the nodes
          ansible.builtin.include_tasks: node/restore.yml
          when: __drill_restore | length > 0 and __drill_targets is defined

        - name: Remove the drill's files from the nodes
          ansible.builtin.include_tasks: node/forget.yml
          when: __drill_hit | length > 0

# The ledger sends nothing any more, so mail that is still queued was put off. It has to arrive before the mailboxes are counted.
- name: Check that the cluster is fully redundant again with empty queues
  ansible.builtin.include_tasks: gate.yml
  vars:
    __drill_gate: after
    __drill_gate_words: {cluster_gate_max_waiting: 10}
    __drill_gate_tries: "{{ drill_deadline | int // 25 }}"

- name: Save the time of recovery
  ansible.builtin.set_fact:
    __drill_whole: "{{ now().timestamp() }}"
