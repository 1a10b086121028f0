# See "What happens, in order" in the README. If anything fails, the fault is repaired and the ledger stopped; if this process dies, the fault
# repairs itself.
- name: Check that this drill is possible
  ansible.builtin.include_tasks: refuse.yml
  loop: "{{ __drill_sequence }}"
  loop_control:
    loop_var: __drill_fault

- name: Return to the first fault
  ansible.builtin.import_tasks: read.yml
  vars:
    __drill_fault: "{{ drill_fault }}"

- name: Take the lock
  ansible.builtin.include_tasks: lock.yml

- name: Run the drill
  vars:
    # A loop only reports that some items failed; the messages are with the items.
    __drill_failure: >-
      {{ ([ansible_failed_result.msg | default('no message')]
          + [ansible_failed_result.stderr | default('')] | select | list
          + ansible_failed_result.results | default([]) | selectattr('failed', 'defined') | selectattr('failed')
          | map(attribute='stderr', default='') | select | list) | join(': ') | regex_replace('\s+', ' ') }}
  block:
    - name: Refuse to run over a newer format
      ansible.builtin.include_tasks: "{{ __drill_run_playbook }}"
      vars:
        run_playbook: check-release.yml
        run_playbook_log: "{{ __drill_evidence }}/check-release.log"

    - name: Check that the cluster is fully redundant
      ansible.builtin.include_tasks: gate.yml
      vars:
        __drill_gate: before
        __drill_gate_tries: 3 # an address may just be on its way back

    - name: Break the cluster while mail flows
      ansible.builtin.include_tasks: run.yml
      vars:
        __drill_fault: "{{ drill_fault }}"

    - name: Judge what was measured
      ansible.builtin.include_tasks: judge.yml
  rescue:
    - name: Add the failure to the history
      ansible.builtin.include_tasks: remember.yml
      vars:
        __drill_fault: "{{ __drill_current }}"
        __drill_outcome: {ok: false, rows: [], lost: 0, duplicated: 0, sentences: ["{{ __drill_failure }}"]}
      when: __drill_verdicts | length < __drill_sequence | length

    - name: Fail with the reason
      ansible.builtin.fail:
        msg: "{{ __drill_failure }}"
  always:
    - name: Release the cluster lock
      ansible.builtin.include_tasks: "{{ role_path }}/../../playbooks/tasks/unlock.yml"
