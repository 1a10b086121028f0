galaxy_info:
  role_name: prober
  author: ha-mail
  description: Measures the availability of the mail service as a client sees it
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
