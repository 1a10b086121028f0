- name: Connect to it
  ansible.builtin.import_tasks: connect.yml

- name: Check whether the machine is new
  ansible.builtin.import_tasks: look.yml

# A node that was thought dead may be back, and it may have the only copy of something.
- name: Check that it is empty
  ansible.builtin.assert:
    that: new_machine_is_new
    fail_msg: >-
      {{ inventory_hostname }} is set up as a node of a cluster, expected a new machine with nothing but Debian. If it only has to be repaired, run mail.ha.site
      with --limit {{ inventory_hostname }}. If its disk is to be given up, reinstall Debian, then run this again.
    quiet: true
