- name: Record that the setup is complete
  ansible.builtin.file:
    path: /etc/ha-mail/new-machine
    state: absent
