# Runs after role postfix has stopped using postsrsd.
- name: Remove postsrsd
  ansible.builtin.import_tasks: configure.yml
  vars: {__postsrsd_state: absent}
