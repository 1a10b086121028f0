- name: Write the settings of the health daemon
  ansible.builtin.copy:
    content: "{{ __node_monitor_settings | to_nice_json }}\n"
    dest: /etc/ha-mail/node-monitor.json
    owner: root
    group: root
    mode: '0600'
  diff: false
  no_log: true # the environment of a command may contain a password

- name: Write the units and the exporter's configuration
  ansible.builtin.template:
    src: "{{ __node_monitor_file.src }}"
    dest: "{{ __node_monitor_file.dest }}"
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __node_monitor_files + (__node_monitor_log_filters if node_monitor_probers else []) }}"
  loop_control:
    loop_var: __node_monitor_file
    label: "{{ __node_monitor_file.dest }}"
  register: __node_monitor_written

- name: Start the exporter and the health daemon
  ansible.builtin.systemd_service:
    name: "{{ __node_monitor_unit }}"
    state: started
    enabled: true
    # Once, and in every run: an earlier one may have stopped right after it wrote the units.
    daemon_reload: "{{ __node_monitor_unit == __node_monitor_units | first }}"
  loop: "{{ __node_monitor_units | list }}"
  loop_control:
    loop_var: __node_monitor_unit
  # In check mode on a bare node the units do not exist.
  when: not ansible_check_mode or __node_monitor_written is not changed

- name: Find changes that the running daemons have not read
  mail.ha.unit_outdated_info:
    unit: "{{ __node_monitor_unit }}"
    files: "{{ __node_monitor_units[__node_monitor_unit] + ['/etc/systemd/system/' ~ __node_monitor_unit] }}"
    since: start
  loop: "{{ __node_monitor_units | list }}"
  loop_control:
    loop_var: __node_monitor_unit
  register: __node_monitor_outdated
  changed_when: __node_monitor_outdated.files | length > 0
  notify: Restart node_monitor
