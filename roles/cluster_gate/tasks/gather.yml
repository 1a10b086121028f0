# Asks each node everything once, all nodes at the same time. It fails on no host: a node that cannot be reached, or hangs, leaves no report, and
# the verdict takes that into account.
- name: Start a new round, so that older reports do not count
  ansible.builtin.set_fact:
    __cluster_gate_round: "{{ now(utc=true).isoformat() }}"
    # The same for all hosts and expensive to evaluate, so it is done once.
    __cluster_gate_nodes: "{{ cluster_gate_nodes }}"
  run_once: true

- name: Check this node
  when: inventory_hostname in __cluster_gate_nodes
  block:
    - name: Run the node's health checks
      mail.ha.node_report_info:
        round: "{{ __cluster_gate_round }}"
        checks: "{{ __cluster_gate_check_names }}"
        commands: "{{ cluster_gate_commands }}"
        questions: "{{ __cluster_gate_check_options }}"
        deadline: "{{ cluster_gate_timeout | int * 3 // 4 }}"
        placement: "{{ cluster_gate_stored_placement }}"
      # For a connection that hangs; each check has a shorter limit.
      timeout: "{{ cluster_gate_timeout }}"
      register: __cluster_gate_report
      ignore_unreachable: true
      # Only for this task: it would end the play at the first host that cannot be reached, even an ignored one.
      any_errors_fatal: false
  rescue:
    # Does not fail: the verdict refuses if a node hangs, and says so.
    - name: Save the error in place of a report
      ansible.builtin.set_fact:
        __cluster_gate_report:
          msg: "{{ ansible_failed_result.msg | default('') }} {{ ansible_failed_result.module_stderr | default('') }}"
