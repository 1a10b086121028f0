# For a serial play, which sees only its batch: asks the whole cluster with a separate run of check-health.yml.
- name: Stop unless the whole cluster is healthy
  mail.ha.run_playbook:
    playbooks: ["{{ cluster_gate_playbook }}"]
    variables: {check_health_may_lose: "{{ cluster_gate_may_lose }}"}
  run_once: true
  timeout: 0 # --task-timeout applies to each task of the child
  changed_when: false
  check_mode: false
