- name: Remove the password page
  ansible.builtin.import_tasks: configure.yml
  vars: {__password_page_state: absent}
