# What roles and playbooks use. The `ansible` package has them all, except that its version 15 lacks awx.awx. With
# ansible-core alone, install them from here.
collections:
  - {name: ansible.netcommon, version: ">=8.0.0,<9.0.0"}
  - {name: ansible.posix, version: ">=2.1.0,<3.0.0"}
  - {name: ansible.utils, version: ">=6.0.0,<7.0.0"}
  - {name: community.crypto, version: ">=3.0.0,<4.0.0"}
  # For playbooks/awx.yml: the version is that of AWX.
  - {name: awx.awx, version: "24.6.1"}
