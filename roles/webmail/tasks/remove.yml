- name: Remove webmail
  ansible.builtin.import_tasks: configure.yml
  vars: {__webmail_state: absent}
