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
  cert_file: "{{ __monitoring_tls }}/node.crt"
  key_file: "{{ __monitoring_tls }}/node.key"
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
# In this order, because promtool reads the files that prometheus.yml names.
__monitoring_files:
  - {name: password, secret: true}
  - {name: web.yml, secret: true, validate: promtool check web-config %s}
  - {name: client.yml}
  - {name: cluster.yml}
  - {name: rules.yml, validate: promtool check rules %s}
  - {name: prometheus.yml, validate: promtool check config %s}
  - {name: verdict.json}
# web.yml, the password and the consoles are read for each request.
__monitoring_reads:
  - unit: prometheus.service
    since: reload
    files: ["{{ __monitoring_directory }}/prometheus.yml", "{{ __monitoring_directory }}/rules.yml"]
  - unit: prometheus.service
    since: start
    files: [/etc/systemd/system/prometheus.service]
  - unit: prometheus-alertmanager.service
    since: reload
    files: ["{{ __monitoring_directory }}/alertmanager.yml"]
  - unit: prometheus-alertmanager.service
    since: start
    files: [/etc/systemd/system/prometheus-alertmanager.service, "{{ __monitoring_directory }}/cluster.yml"]
  - unit: ha-mail-verdict.service
    since: start
    files:
      - /etc/systemd/system/ha-mail-verdict.service
      - /usr/local/lib/ha-mail/cluster-verdict
      - "{{ __monitoring_directory }}/verdict.json"
