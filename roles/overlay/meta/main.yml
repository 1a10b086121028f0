galaxy_info:
  role_name: overlay
  author: ha-mail
  description: A private layer-2 network between machines in different subnets
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
