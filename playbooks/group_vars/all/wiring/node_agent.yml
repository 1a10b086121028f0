node_agent_port: "{{ mail_ports.node_agent }}"
node_agent_address: "{{ mail_address }}"
# A node that reaches none of these addresses is partitioned.
__other_agents: >-
  {{ (__loadbalancers + __databases + __mailservers) | map(attribute='address') | unique
     | reject('equalto', mail_address) | list }}

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__node_agent_registers:
  - groups: [loadbalancers, mailservers, databases]
    checks: {maintenance: {}}
