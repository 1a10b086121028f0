- name: Install the backup tools
  ansible.builtin.import_tasks: install.yml

- name: Configure the backups
  ansible.builtin.import_tasks: configure.yml

- name: Back up the site's files from the control node
  ansible.builtin.import_tasks: control_node.yml

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
