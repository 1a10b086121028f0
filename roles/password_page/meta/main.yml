galaxy_info:
  role_name: password_page
  author: ha-mail
  description: An HTTPS page on which users change their password
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
