galaxy_info:
  role_name: unbound
  author: ha-mail
  description: A validating resolver on each mail server
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
