galaxy_info:
  role_name: acme
  author: ha-mail
  description: Public certificates that each node orders and renews by ACME
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
