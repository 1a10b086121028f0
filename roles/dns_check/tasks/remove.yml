- name: Remove the DNS check
  ansible.builtin.import_tasks: configure.yml
  vars: {__dns_check_state: absent}
