# For a host that is no longer a monitor. The packages and the stored metrics stay.
- name: Find out whether this role was applied
  ansible.builtin.stat:
    path: /etc/systemd/system/ha-mail-verdict.service
  register: __monitoring_installed

- name: Remove the monitor
  when: __monitoring_installed.stat.exists
  block:
    # Check mode has not set the successors up.
    - name: Check the successors
      ansible.builtin.import_tasks: check_successor.yml
      when: __monitoring_successors | default([]) | length > 0 and not ansible_check_mode

    - name: Stop the daemons
      ansible.builtin.command: # noqa: command-instead-of-module
        argv: [systemctl, disable, --now, "{{ item }}"]
        # An interrupted run may have removed a unit already.
        removes: /etc/systemd/system/{{ item }}
      loop: "{{ __monitoring_units }}"

    - name: Remove their files
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - "{{ __monitoring_directory }}"
        - "{{ __monitoring_data }}/node-exporter/ha-mail-drill.prom"
        - "{{ __monitoring_data }}/node-exporter/ha-mail-firewall.prom"
        - "{{ __monitoring_data }}/node-exporter/ha-mail-site-monitored.prom"
        - /run/ha-mail-metrics/verdict.prom
        - /var/lib/ha-mail-verdict
        - /usr/local/lib/ha-mail/cluster-verdict
        - /etc/ha-mail/tls/reload.d/monitoring
        - /etc/prometheus/amtool.yml
        - /etc/systemd/system/prometheus.service
        - /etc/systemd/system/prometheus-alertmanager.service
        - /etc/systemd/system/ha-mail-verdict.service # last, so that an interrupted removal continues

    - name: Reload systemd after removing the units
      ansible.builtin.systemd_service:
        daemon_reload: true
