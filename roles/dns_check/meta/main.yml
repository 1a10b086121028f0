galaxy_info:
  role_name: dns_check
  author: ha-mail
  description: Compares the site's DNS records with what DNS says, every hour
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
