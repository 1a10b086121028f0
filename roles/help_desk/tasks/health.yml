- name: Check that the help desk's socket listens; if not, see "journalctl -u ha-mail-help-desk.socket"
  ansible.builtin.command: systemctl is-active ha-mail-help-desk.socket  # noqa: command-instead-of-module
  changed_when: false
