galaxy_info:
  role_name: mta_sts
  author: ha-mail
  description: MTA-STS for outbound mail, with precedence for DANE
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
