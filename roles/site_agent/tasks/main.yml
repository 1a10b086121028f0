- name: Configure the site agent
  ansible.builtin.import_tasks: configure.yml

- name: Check the health of the site agent
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
