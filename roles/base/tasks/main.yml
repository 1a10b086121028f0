- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
