argument_specs:
  main:
    short_description: Prometheus, Alertmanager and the verdict on the cluster, on each monitor
    options:
      monitoring_packages:
        type: list
        elements: str
        default: [prometheus, promtool, prometheus-alertmanager, iputils-ping]
        description: Debian packages of this role.
      monitoring_address:
        type: str
        required: true
        description: Address on which Prometheus and Alertmanager listen. It must be in the node's certificate.
      monitoring_ports:
        type: dict
        required: true
        description: >-
          TCP ports C(prometheus), C(alertmanager), C(alertmanager_cluster), C(node_exporter) and C(node_monitor).
      monitoring_password:
        type: str
        required: true
        no_log: true
        description: Password of the user C(admin) of Prometheus and Alertmanager, at most 72 bytes.
      monitoring_monitors:
        type: list
        elements: dict
        required: true
        description: All monitors, including this one, each with C(name) and C(address).
      monitoring_nodes:
        type: dict
        required: true
        description: All nodes by name, each with C(groups), C(address) and the names of its C(checks).
      monitoring_addresses:
        type: list
        elements: dict
        required: true
        description: Service VIPs and seats, each with C(name), C(address) and C(holders).
      monitoring_jobs:
        type: dict
        required: true
        description: For each scrape job of a product, the names of the nodes that serve it.
      monitoring_rules:
        type: list
        elements: str
        required: true
        description: Names of the files in C(templates/rules), without the extensions.
      monitoring_thresholds:
        type: dict
        required: true
        description: Thresholds of the alerts, from the filter C(mail.ha.alert_thresholds).
      monitoring_threshold_overrides:
        type: dict
        default: {}
        description: Thresholds that replace the calculated ones, by name.
      monitoring_runbook_url:
        type: str
        default: "{{ __monitoring_prometheus_url }}/consoles/runbooks.html"
        description: Where alerts link to; by default the copy on each monitor.
      monitoring_receivers:
        type: list
        elements: dict
        required: true
        description: Where alerts are sent, as in C(mail_alert_receivers).
      monitoring_heartbeat_url:
        type: str
        required: true
        no_log: true
        description: URL of the dead man's switch; empty for none.
      monitoring_firewalls:
        type: dict
        required: true
        description: For each firewall, its addresses in this monitor's network. The first one is pinged.
      monitoring_drills_expected:
        type: bool
        required: true
        description: Whether the site runs drills, so that one can be overdue.
      monitoring_site:
        type: str
        default: ""
        description: With two sites, the name of this one. Each alert gets it as the label C(site).
      monitoring_retention_days:
        type: int
        default: 30
        description: Days for which metrics are kept. The prober keeps the record of availability separately.
      monitoring_retention_mb:
        type: int
        default: 2048
        description: Disk space for metrics, in MiB; the oldest are deleted first. Compaction briefly needs more.
      monitoring_prometheus_memory_mb:
        type: int
        default: 768
        description: Memory limit of Prometheus, in MiB, because a monitor may also be a mail server.
