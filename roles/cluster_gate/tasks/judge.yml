- name: Evaluate the reports
  mail.ha.cluster_health_info:
    round: "{{ __cluster_gate_round }}"
    reports: "{{ __cluster_gate_nodes | mail.ha.gate_reports(cluster_gate_firewalls, hostvars, __cluster_gate_round) }}"
    nodes: "{{ __cluster_gate_nodes | combine(cluster_gate_firewalls) }}"
    addresses: "{{ cluster_gate_addresses }}"
  register: cluster_gate_verdict
  run_once: true
