node_monitor_packages: [prometheus-node-exporter, dbus]
node_monitor_remedies: act
node_monitor_hardware: []
node_monitor_extra_collectors: []
node_monitor_probers: []
node_monitor_probe_domain: ""
