- name: Check the name of the node that this is about
  ansible.builtin.assert:
    that: item.value == '' or item.value in cluster_gate_nodes
    fail_msg: "{{ item.key }}: found '{{ item.value }}', expected a node of this cluster ({{ cluster_gate_nodes | join(', ') }}); name one of them."
    quiet: true
  run_once: true
  loop:
    - {key: cluster_gate_may_lose, value: "{{ cluster_gate_may_lose }}"}
    - {key: cluster_gate_unused, value: "{{ cluster_gate_unused }}"}
    - {key: cluster_gate_well, value: "{{ cluster_gate_well }}"}
  loop_control:
    label: "{{ item.key }}"

- name: Set the deadline
  ansible.builtin.set_fact:
    __cluster_gate_until: "{{ now(utc=true).timestamp() + cluster_gate_patience | int }}"
  run_once: true

- name: Check the cluster until it is healthy or the timeout expires
  ansible.builtin.include_tasks: attempt.yml

- name: Show the verdict
  mail.ha.show:
    text: "{{ cluster_gate_verdict.text }}"
  run_once: true
  when: cluster_gate_show or not __cluster_gate_decision.open

- name: Stop unless the cluster is healthy enough
  ansible.builtin.assert:
    that: __cluster_gate_decision.open
    fail_msg: "{{ __cluster_gate_decision.refusal }}"
    quiet: true
  run_once: true
  when: cluster_gate_expect == 'full' or [cluster_gate_may_lose, cluster_gate_unused, cluster_gate_well] | select | length > 0
