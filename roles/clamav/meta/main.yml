galaxy_info:
  role_name: clamav
  author: ha-mail
  description: Virus scanner for rspamd
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
