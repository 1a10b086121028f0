monitoring_packages: [prometheus, promtool, prometheus-alertmanager, iputils-ping]
monitoring_threshold_overrides: {}
monitoring_runbook_url: "{{ __monitoring_prometheus_url }}/consoles/runbooks.html"
monitoring_site: ""
monitoring_retention_days: 30
monitoring_retention_mb: 2048
monitoring_prometheus_memory_mb: 768
