- name: Install the replicator
  ansible.builtin.import_tasks: install.yml

- name: Find the seats that move to other mail servers
  ansible.builtin.import_tasks: seats.yml

- name: Configure the replicator
  ansible.builtin.import_tasks: configure.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
