- name: Prepare for the packages
  ansible.builtin.import_tasks: before_packages.yml

- name: Configure the daemons
  ansible.builtin.import_tasks: configure.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
