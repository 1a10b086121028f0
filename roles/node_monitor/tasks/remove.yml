# The packages and the log of remedies in /var/lib/ha-mail-health stay.
- name: Check whether the node is monitored
  ansible.builtin.stat:
    path: /etc/ha-mail/node-monitor.json
    get_checksum: false
  register: __node_monitor_installed

- name: Stop monitoring the node
  when: __node_monitor_installed.stat.exists
  block:
    - name: Stop the exporter and the health daemon
      ansible.builtin.command: # noqa: command-instead-of-module
        argv: [systemctl, disable, --now, "{{ item }}"]
        # An interrupted run may have removed a unit already.
        removes: /etc/systemd/system/{{ item }}
      loop: "{{ __node_monitor_units | list }}"

    # The settings last, so that the next run completes an interrupted one.
    - name: Remove their files
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: >-
        {{ (__node_monitor_files + __node_monitor_log_filters) | map(attribute='dest') | list
           + ['/usr/local/lib/ha-mail/node-monitor', '/etc/ha-mail/node-monitor.json'] }}

    - name: Reload systemd after removing the units
      ansible.builtin.systemd_service:
        daemon_reload: true
