- name: Check that an interface of this host has keepalived_address
  ansible.builtin.assert:
    that: __keepalived_interface | length > 0
    quiet: true
    fail_msg: >-
      keepalived_address is {{ keepalived_address }}, but {{ inventory_hostname }} has no interface with that address (its
      interfaces are {{ ansible_facts['interfaces'] | default([]) | join(', ') }}). Correct the address in the inventory, or
      name the interface with keepalived_interface.

- name: Configure the daemon
  ansible.builtin.import_tasks: configure.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
