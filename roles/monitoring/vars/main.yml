__monitoring_removing: "{{ __monitoring_state | default('present') == 'absent' }}"
__monitoring_directory: /etc/ha-mail/monitoring
__monitoring_tls: /etc/ha-mail/tls
__monitoring_data: /var/lib/prometheus
__monitoring_units: [prometheus.service, prometheus-alertmanager.service, ha-mail-verdict.service]
# Addresses as they are written before a port.
__monitoring_host: "{{ monitoring_address | regex_replace('^(.*:.*)$', '[\\1]') }}"
__monitoring_hosts: >-
  {{ dict(monitoring_nodes | zip(monitoring_nodes.values() | map(attribute='address')
                                 | map('regex_replace', '^(.*:.*)$', '[\1]'))) }}
__monitoring_names: "{{ monitoring_monitors | map(attribute='name') | sort }}"
__monitoring_prometheus_url: "https://{{ __monitoring_host }}:{{ monitoring_ports.prometheus }}"
__monitoring_alertmanager_url: "https://{{ __monitoring_host }}:{{ monitoring_ports.alertmanager }}"
# Fixed for each monitor, so that the hash does not change. bcrypt allows only four characters in the last position.
__monitoring_salt: "{{ ((inventory_hostname ~ monitoring_address) | hash('sha256'))[:21] }}e"
__monitoring_login:
  basic_auth: {username: admin, password_file: "{{ __monitoring_directory }}/password"}
  tls_config: {ca_file: "{{ __monitoring_tls }}/ca.crt"}
__monitoring_certificate:
  cert_file: "{{ __monitoring_tls }}/monitoring.crt"
  key_file: "{{ __monitoring_tls }}/monitoring.key"
__monitoring_client_certificate:
  cert_file: "{{ __monitoring_tls }}/monitoring-client.crt"
  key_file: "{{ __monitoring_tls }}/monitoring-client.key"
# Prefixes of our text file metrics that describe the node itself. All others are a monitor's view of the whole site.
__monitoring_node_metrics:
  [ha_mail_acme_, ha_mail_archive_, ha_mail_dns_, ha_mail_ldap_, ha_mail_remed, ha_mail_sending_limit_, ha_mail_virus_]
# Internals of the daemons that no alert, page or runbook reads. They would be more than half of all series.
__monitoring_unused_metrics:
  - (go|grpc|net_conntrack|promhttp|etcd_debugging)_.*
  - prometheus_(engine|http|sd|target)_.*
  - (alertmanager|prometheus|etcd_(mvcc|server|snap))_.*_bucket
  - haproxy_(backend|server)_(agg_.*|check_status|max_.*|.*_average_seconds|.*_connections_(current|limit))
  - haproxy_.*_(failed_header_rewriting_total|connection_reuses_total|responses_denied_total|uweight)
