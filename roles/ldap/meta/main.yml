galaxy_info:
  role_name: ldap
  author: ha-mail
  description: Accounts, aliases and passwords from LDAP or Active Directory
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
