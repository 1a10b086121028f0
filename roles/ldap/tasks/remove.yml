# The accounts stay, and cannot log in until they get a password. The packages stay, because other roles share them.
- name: Remove the LDAP proxy and synchronization
  ansible.builtin.import_tasks: configure.yml
  vars: {__ldap_state: absent}
