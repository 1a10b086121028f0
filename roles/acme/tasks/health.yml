- name: Check that the renewal timer runs
  ansible.builtin.command: systemctl is-active ha-mail-acme.timer # noqa: command-instead-of-module
  changed_when: false
