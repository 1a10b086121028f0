- name: Configure webmail
  ansible.builtin.import_tasks: configure.yml

- name: Prepare its database
  ansible.builtin.import_tasks: reconcile.yml

- name: Apply pending changes
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
