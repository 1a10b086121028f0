node_library_packages: [python3-systemd, python3-prometheus-client]
