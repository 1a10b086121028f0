# Wrong records are a cause outside the site, so they raise an alert and stop no run.
- name: Check that the DNS check is scheduled
  ansible.builtin.command: systemctl is-active ha-mail-dns-check.timer # noqa: command-instead-of-module
  changed_when: false
