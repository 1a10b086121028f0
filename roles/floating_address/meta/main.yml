galaxy_info:
  role_name: floating_address
  author: ha-mail
  description: Has the hoster route a public address to a healthy load balancer
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
