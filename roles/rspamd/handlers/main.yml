- name: Reload or restart rspamd
  ansible.builtin.systemd_service:
    name: "{{ item.unit }}"
    state: "{{ 'reloaded' if item.since == 'reload' else 'restarted' }}"
  loop: "{{ __rspamd_outdated.results | select('changed') | map(attribute='item') | list }}"
  loop_control:
    label: "{{ item.unit }} {{ item.since }}"
  throttle: 1
  when: not ansible_check_mode
