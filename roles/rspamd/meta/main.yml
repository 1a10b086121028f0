galaxy_info:
  role_name: rspamd
  author: ha-mail
  description: Signs, authenticates and filters mail, and limits what an account can send
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
