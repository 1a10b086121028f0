galaxy_info:
  role_name: help_desk
  author: ha-mail
  description: The command ha-mail, and ssh access to it for staff without root
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
