galaxy_info:
  role_name: postsrsd
  author: ha-mail
  description: Rewrites the envelope senders of forwarded mail (SRS)
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions:
        - trixie
dependencies: []
