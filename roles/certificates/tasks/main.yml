- name: Create the internal CA on the control node
  ansible.builtin.import_tasks: authority.yml
  delegate_to: localhost
  run_once: true
  become: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  # Keys are made with a Python library, which check mode does not install on a bare node.
  when: not ansible_check_mode or __certificates_directories is not changed

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
