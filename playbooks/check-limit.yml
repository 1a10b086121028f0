# Imported by playbooks that have their guards, their work or their verdict in plays on localhost. Under a --limit
# without localhost, Ansible would skip those plays, run the others and exit with 0.
- name: Check the command line
  hosts: localhost:all
  connection: local
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Refuse a limit that would skip a required play
      ansible.builtin.assert:
        that: >-
          ansible_limit is not defined
          or query('ansible.builtin.inventory_hostnames', __limit_required) | default([__limit_required], true)
             | intersect(ansible_play_hosts_all) | length > 0
        fail_msg: >-
          Found --limit, expected none, because it would skip the plays on {{ __limit_required }}; leave it out.
          {{ __limit_advice | default('') }}
        quiet: true
      vars:
        __limit_required: "{{ __limit_hosts | default('localhost') }}"
      run_once: true
