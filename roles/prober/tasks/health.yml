# The unit is active once it has published its metrics. Failing probes must not stop the run that repairs the service.
- name: Check that the prober is running (see journalctl -u ha-mail-prober)
  ansible.builtin.command: systemctl is-active ha-mail-prober.service # noqa: command-instead-of-module
  changed_when: false
