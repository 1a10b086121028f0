- name: Configure the help desk
  ansible.builtin.import_tasks: configure.yml

# sshd refuses a locked account.
- name: Let the staff log in with their keys
  ansible.builtin.user:
    name: ha-mail-help-desk
    password: '*'
    create_home: false
  when: help_desk_staff | length > 0

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
