- name: Configure this node
  ansible.builtin.import_tasks: configure.yml

- name: Reconcile the schema, the database users and the seats
  ansible.builtin.import_tasks: reconcile.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
