galaxy_info:
  role_name: archive
  author: ha-mail
  description: A compliance archive of all mail, with search, retention, legal holds and an audit trail
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
