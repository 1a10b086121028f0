# One run. Each begins at full strength and chooses its node anew, unless the fault was prepared on one.
- name: Check that the cluster is fully redundant before the next run
  ansible.builtin.include_tasks: gate.yml
  vars:
    __drill_gate: "run-{{ __drill_run_number }}"
    __drill_gate_tries: "{{ drill_deadline | int // 25 }}"
  when: __drill_run_number > 1

- name: Check that the ledger still runs
  ansible.builtin.include_tasks: watched.yml
  vars:
    __drill_moment: before run {{ __drill_run_number }}
  when: __drill_run_number > 1

- name: Confirm the cluster lock
  ansible.builtin.include_tasks: "{{ role_path }}/../../playbooks/tasks/lock.yml"

- name: Read the fault of this run
  ansible.builtin.import_tasks: read.yml

- name: Choose the node for this run
  ansible.builtin.include_tasks: target.yml
  when: __drill_run_number > 1 and __drill_prepare | length == 0

- name: Measure the directory during the run
  block:
    - name: Start writing to the directory
      ansible.builtin.include_tasks: writer.yml

    - name: Let mail flow undisturbed
      ansible.builtin.wait_for:
        timeout: "{{ drill_settle }}"

    - name: Break and repair
      block:
        - name: Start the fault
          ansible.builtin.include_tasks: "{{ __drill_means }}/break.yml"

        - name: Wait while the fault lasts
          ansible.builtin.wait_for:
            timeout: "{{ __drill_seconds | int }}"
      always:
        - name: Repair the fault
          ansible.builtin.include_tasks: "{{ __drill_means }}/mend.yml"

    # What clients see while addresses move back counts too.
    - name: Fail back without the hold-down
      ansible.builtin.include_tasks: failback.yml

    - name: Watch clients after the repair
      ansible.builtin.wait_for:
        timeout: "{{ [__drill_watched_until | float - now().timestamp(), [__drill_heal | int, 5] | min] | max | round | int }}"

    - name: Save the times of the run
      ansible.builtin.set_fact:
        __drill_done: "{{ (__drill_done if __drill_run_number > 1 else []) + [__drill_this] }}"
        __drill_events: "{{ (__drill_events if __drill_run_number > 1 else []) + __drill_told }}"
      vars:
        __drill_names: "{{ __drill_targets | map(attribute='name') | list }}"
        __drill_this:
          {begun: "{{ __drill_begun | float }}", mended: "{{ __drill_ended | float }}", watched: "{{ now().timestamp() }}", targets: "{{ __drill_names }}",
           fault: "{{ __drill_fault }}",
           excused: "{{ __drill_names | map('extract', drill_own_addresses) | select('defined') | flatten if __drill_takes_address else [] }}"}
        __drill_takes_address: "{{ drill_failures | selectattr('fault', 'equalto', __drill_fault) | selectattr('other_addresses', 'defined') | length > 0 }}"
        __drill_told:
          - {time: "{{ __drill_begun | float }}", kind: fault, text: "{{ __drill_fault }} on {{ __drill_names | join(', ') }}"}
          - {time: "{{ __drill_ended | float }}", kind: heal, text: repaired}
  always:
    - name: Stop writing to the directory
      ansible.builtin.include_tasks: writer_stop.yml
