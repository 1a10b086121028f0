cluster_gate_expect: full
cluster_gate_firewalls: {}
cluster_gate_may_lose: ''
cluster_gate_unused: ''
cluster_gate_well: ''
cluster_gate_show: true
cluster_gate_stored_placement: false
cluster_gate_patience: 0
cluster_gate_timeout: 60
cluster_gate_max_waiting: 120
cluster_gate_playbook: "{{ playbook_dir }}/check-health.yml"
