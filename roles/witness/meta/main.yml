galaxy_info:
  role_name: witness
  author: ha-mail
  description: One member of the etcd that two sites share with their witness
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
