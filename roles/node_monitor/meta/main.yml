galaxy_info:
  role_name: node_monitor
  author: ha-mail
  description: The node exporter, and the daemon that runs the health checks and remedies of a node
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
