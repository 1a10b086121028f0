etcd_members: "{{ __databases }}"
etcd_address: "{{ mail_address }}"
etcd_client_port: "{{ mail_ports.etcd_client }}"
etcd_peer_port: "{{ mail_ports.etcd_peer }}"
etcd_metrics_port: "{{ mail_ports.etcd_metrics if __monitored else 0 }}"
etcd_heartbeat_interval: "{{ __objectives.timers.etcd_heartbeat_interval }}"
etcd_election_timeout: "{{ __objectives.timers.etcd_election_timeout }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
cluster_gate_etcd_urls: >-
  {{ dict(cluster_gate_members | zip(__databases | map(attribute='fqdn')
     | map('regex_replace', '^(.*)$', 'https://\1:' ~ mail_ports.etcd_client))) }}
__etcd_registers:
  - groups: [databases]
    scrape: [{job: etcd, url: "http://127.0.0.1:{{ mail_ports.etcd_metrics }}/metrics"}]
    alerts: [etcd]
    checks:
      etcd: {url: "{{ cluster_gate_etcd_urls[inventory_hostname] }}", members: "{{ cluster_gate_etcd_urls }}"}
    drift: {subjects: [etcd], packages: [etcd*]}
