# Ansible skips the plays on hosts outside --limit and exits with 0, also where they hold a safety check, the work or
# the verdict. The importing playbook lists the hosts that it needs in __limit_hosts (by default localhost), or gives
# in __limit_one_of a pattern of which any one host is enough.
- name: Check the command line
  hosts: localhost:all
  connection: local
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tags: ["{{ ansible_run_tags if 'always' in ansible_skip_tags | default([]) else 'always' }}"]
  tasks:
    - name: Refuse a limit that would skip a required play
      ansible.builtin.assert:
        that: __limit_missing | length == 0
        fail_msg: >-
          Found --limit, expected none, because it would skip the plays on {{ __limit_missing | join(', ') }}; leave it
          out. {{ __limit_advice | default('') }}
        quiet: true
      vars:
        __limit_candidates: "{{ query('ansible.builtin.inventory_hostnames', __limit_one_of) or [__limit_one_of] }}"
        __limit_missing: >-
          {{ __limit_hosts | default(['localhost']) | difference(ansible_play_hosts_all) | sort
             if __limit_one_of is not defined
             else [] if __limit_candidates | intersect(ansible_play_hosts_all) else __limit_candidates }}
      run_once: true
      when: ansible_limit is defined
