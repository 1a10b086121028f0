# Fails unless all three members work. main.yml does not call this, because it must succeed without the others.
- name: Ask the members
  ansible.builtin.import_tasks: member.yml
  vars:
    __witness_member_state: started
  check_mode: true

- name: Check that all members work
  ansible.builtin.assert:
    that: __witness_result.actions + __witness_result.problems == []
    fail_msg: >-
      witness etcd on {{ inventory_hostname }}:
      {{ __witness_result.problems | join(' Also, ')
         or 'it is not a running, voting member, expected one. Run mail.ha.site with --tags witness.' }}
    quiet: true
