node_monitor_address: "{{ mail_address }}"
node_monitor_ports: "{{ mail_ports }}"
# The checks of check-health.yml. The daemon looks domains up in the directory, so that a new one outdates no node.
node_monitor_checks: >-
  {{ cluster_gate_checks | combine({'postfix_queue': {'domains': []}} if __is_mailserver else {}, recursive=true)
     | mail.ha.check_options(cluster_gate_commands) }}
node_monitor_placement: "{{ cluster_gate_stored_placement }}"
node_monitor_scrape: "{{ __registers | mail.ha.registered('scrape', ['nodes'] + group_names) }}"
node_monitor_members:
  loadbalancers: "{{ __loadbalancers }}"
  mailservers: "{{ __mailservers }}"
  databases: "{{ __databases }}"
node_monitor_patroni_url: "{{ cluster_gate_patroni_url if __is_database else '' }}"
# A monitor that is also a load balancer reaches its own client address from that address.
node_monitor_probers: >-
  {{ __monitors | map(attribute='address') + prober_addresses
     if __is_mailserver or 'loadbalancers' in group_names else [] }}
node_monitor_probe_domain: "{{ prober_domain }}"

__node_monitor_registers:
  - groups: [nodes]
    alerts: [hardware, remedies, updates]
