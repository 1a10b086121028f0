- name: Install the ACME client
  ansible.builtin.import_tasks: install.yml

- name: Configure the ACME client
  ansible.builtin.import_tasks: configure.yml

- name: Order the certificates
  ansible.builtin.import_tasks: order.yml
  when: not ansible_check_mode

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
