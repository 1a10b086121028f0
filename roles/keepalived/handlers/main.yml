# A reload keeps the addresses, so all hosts may do it at the same time. It would start a daemon that is not running.
- name: Reload keepalived
  ansible.builtin.systemd_service:
    name: keepalived.service
    state: reloaded
  when: not ansible_check_mode and __keepalived_outdated.read_at is not none
