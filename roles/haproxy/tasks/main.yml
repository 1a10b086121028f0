- name: Install the packages
  ansible.builtin.import_tasks: install.yml

- name: Configure the daemon
  ansible.builtin.import_tasks: configure.yml

- name: Configure the web instance
  ansible.builtin.import_tasks: web.yml
  when: haproxy_web

- name: Remove a web instance that is no longer wanted
  ansible.builtin.import_tasks: remove_web.yml
  when: not haproxy_web

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
