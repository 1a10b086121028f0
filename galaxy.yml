namespace: mail
name: ha
version: 1.0.0
readme: README.md
authors:
  - ha-mail
description: Directory of accounts, topology and checks of a highly available mail service
license:
  - GPL-3.0-or-later
tags: [mail, postfix, dovecot, infrastructure]
# Set when the collection is published; galaxy insists on a value.
repository: https://example.org/ha-mail
dependencies: {ansible.netcommon: ">=8.0.0", ansible.utils: ">=6.0.0"}
build_ignore: [tests/output]
