# The packages and the log of remedies in /var/lib/ha-mail-health stay.
- name: Stop monitoring the node
  ansible.builtin.import_tasks: configure.yml
  vars: {__node_monitor_state: absent}
