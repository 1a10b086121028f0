__cluster_gate_decision: >-
  {{ cluster_gate_verdict | mail.ha.gate_decision(
       __cluster_gate_nodes, may_lose=cluster_gate_may_lose, unused=cluster_gate_unused, well=cluster_gate_well) }}

# The checks that this host must answer, and their options. Callers that name none get those of the host's groups, with
# options from the role's individual variables.
__cluster_gate_check_names: >-
  {{ __cluster_gate_nodes[inventory_hostname].checks
     | default(__cluster_gate_nodes[inventory_hostname].groups | mail.ha.health_checks) }}
__cluster_gate_check_options: >-
  {{ __cluster_gate_default_options if cluster_gate_checks is none else cluster_gate_checks }}
__cluster_gate_default_options:
  maintenance: {}
  haproxy: {}
  vrrp: {arp: true, addresses: "{{ cluster_gate_near }}"}
  mail_store:
    engine: "{{ cluster_gate_mail_store_engine }}"
    path: "{{ cluster_gate_mail_store_path }}"
    source: "{{ cluster_gate_mail_store_source }}"
    volume: "{{ cluster_gate_mail_store_volume if cluster_gate_mail_store_engine == 'glusterfs' else omit }}"
    timeout: 8
  postfix_queue:
    timeout: 8
    delivery_socket: "{{ cluster_gate_delivery_socket }}"
    max_undelivered: 60
    domains: "{{ cluster_gate_domains }}"
    max_waiting: "{{ cluster_gate_max_waiting }}"
  dovecot: {seats: "{{ cluster_gate_seats }}"}
  patroni: {url: "{{ cluster_gate_patroni_url }}", members: "{{ cluster_gate_members }}"}
  etcd: {url: "{{ cluster_gate_etcd_urls[inventory_hostname] | default('') }}", members: "{{ cluster_gate_etcd_urls }}"}
  certificates:
    endpoints: "{{ cluster_gate_endpoints }}"
    ca_file: "{{ cluster_gate_ca_file | default(omit, true) }}"
    timeout: 3
