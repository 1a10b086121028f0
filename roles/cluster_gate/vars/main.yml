# What each host said last. What counts of it is decided by the round it belongs to.
__cluster_gate_hosts: "{{ __cluster_gate_expected.keys() | list }}"
__cluster_gate_reports: >-
  {{ dict(__cluster_gate_hosts | zip(__cluster_gate_hosts | map('extract', hostvars) | map(attribute='__cluster_gate_report', default={})))
     | combine(__cluster_gate_firewall_reports) }}
# Asked once in a run, before the nodes.
__cluster_gate_firewall_reports: >-
  {%- set reports = {} -%}
  {%- for host in cluster_gate_firewalls -%}
  {%- set _ = reports.update({host: {'round': __cluster_gate_round, 'checks': {'firewall': hostvars[host].__cluster_gate_firewall | default({})}}}) -%}
  {%- endfor -%}
  {{ reports }}
# Nodes without an answer: none may be missing, apart from the one that may be lost. Whether one node is well does not depend on the others.
__cluster_gate_missing: >-
  {{ [] if cluster_gate_well else __cluster_gate_hosts | difference(cluster_gate_verdict.answered) | difference([cluster_gate_may_lose]) }}
# What speaks against that for which is asked.
__cluster_gate_against: >-
  {{ cluster_gate_verdict.why_not[cluster_gate_may_lose] | default([]) if cluster_gate_may_lose
     else cluster_gate_verdict.in_use[cluster_gate_unused] if cluster_gate_unused
     else cluster_gate_verdict.unwell[cluster_gate_well] if cluster_gate_well
     else cluster_gate_verdict.problems }}
__cluster_gate_open: "{{ __cluster_gate_missing | length == 0 and __cluster_gate_against | length == 0 }}"
__cluster_gate_refusal: >-
  {{ 'The cluster cannot do without ' ~ cluster_gate_may_lose ~ ' now:' if cluster_gate_may_lose
     else cluster_gate_unused ~ ' is still in use:' if cluster_gate_unused
     else cluster_gate_well ~ ' is not well:' if cluster_gate_well
     else 'The cluster is not at full strength (' ~ cluster_gate_verdict.strength ~ '):' }}
  {{ __cluster_gate_against | join(' ') or 'no answer from ' ~ __cluster_gate_missing | join(', ') ~ '.' }}

# The checks that this host must answer, and their options.
__cluster_gate_check_names: >-
  {{ __cluster_gate_expected[inventory_hostname].checks
     | default(__cluster_gate_expected[inventory_hostname].groups | mail.ha.health_checks) }}
__cluster_gate_check_options: >-
  {{ __cluster_gate_default_options if cluster_gate_checks is none else cluster_gate_checks }}
__cluster_gate_default_options:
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
