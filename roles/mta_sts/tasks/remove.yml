# Must run after role postfix has stopped using the table. The package stays, and so does the mask of its daemon.
- name: Remove the TLS policy table
  ansible.builtin.import_tasks: configure.yml
  vars: {__mta_sts_state: absent}
