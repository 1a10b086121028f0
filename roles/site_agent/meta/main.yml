galaxy_info:
  role_name: site_agent
  author: ha-mail
  description: Keeps the record of the active site, and closes the other one
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
