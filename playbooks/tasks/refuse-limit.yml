# For playbooks whose verdict is a play on localhost: under --limit, Ansible would skip it and exit with 0.
- name: Check that localhost takes part
  ansible.builtin.assert:
    that: ansible_limit is not defined or 'localhost' in ansible_play_hosts_all
    fail_msg: Found --limit, expected none, because the verdict needs all nodes and localhost; leave it out.
    quiet: true
  run_once: true
  any_errors_fatal: true
