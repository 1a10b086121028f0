galaxy_info:
  role_name: monitoring
  author: ha-mail
  description: Prometheus, Alertmanager and the verdict on the cluster, on each monitor
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
