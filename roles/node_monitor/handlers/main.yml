- name: Restart node_monitor
  ansible.builtin.systemd_service:
    name: "{{ __node_monitor_unit.0 }}"
    state: restarted
  loop: "{{ __node_monitor_units | zip(__node_monitor_outdated.results | map(attribute='changed')) | list }}"
  loop_control:
    loop_var: __node_monitor_unit
  when: not ansible_check_mode and __node_monitor_unit.1
