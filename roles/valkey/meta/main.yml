galaxy_info:
  role_name: valkey
  author: ha-mail
  description: Replicated store for what the spam filter learns, and for sending limits
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
