- name: Create the internal CA on the control node
  ansible.builtin.import_tasks: authority.yml
  delegate_to: localhost
  run_once: true
  become: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Check the TLSA records
  ansible.builtin.import_tasks: check_tlsa.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
