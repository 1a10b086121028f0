galaxy_info:
  role_name: importer
  author: ha-mail
  description: Imports mailboxes from an old server
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
