galaxy_info:
  role_name: webmail
  author: ha-mail
  description: Roundcube on the mail servers, behind the VIPs
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
