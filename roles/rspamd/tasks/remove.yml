# After role postfix has stopped using the milter. The package stays.
- name: Remove rspamd
  ansible.builtin.import_tasks: configure.yml
  vars: {__rspamd_state: absent}
