- name: Reload or restart monitoring
  ansible.builtin.systemd_service:
    name: "{{ item.unit }}"
    state: "{{ 'reloaded' if item.since == 'reload' else 'restarted' }}"
  loop: "{{ __monitoring_outdated.results | select('changed') | map(attribute='item') }}"
  loop_control:
    label: "{{ item.unit }}"
  when: not ansible_check_mode
