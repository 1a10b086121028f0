- name: Restart unbound
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: restarted
    daemon_reload: true
  loop: "{{ __unbound_outdated.results | select('changed') | map(attribute='item.unit') | list }}"
