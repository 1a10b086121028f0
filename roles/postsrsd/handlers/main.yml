- name: Restart postsrsd
  ansible.builtin.systemd_service:
    name: postsrsd.service
    state: restarted
  when: not ansible_check_mode
