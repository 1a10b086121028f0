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

    - name: Remove the daemons
      ansible.builtin.import_tasks: configure.yml
      vars: {__monitoring_state: absent}
