- name: Check the list of members
  ansible.builtin.assert:
    that:
      - etcd_members | length is odd
      - etcd_address in etcd_members | map(attribute='address')
    fail_msg: >-
      {{ inventory_hostname }}: etcd_members names {{ etcd_members | length }} members
      ({{ etcd_members | map(attribute='name') | join(', ') }}) and etcd_address is {{ etcd_address }}. Expected an odd number
      of members, this address among them: an even number survives no more losses than one member fewer. Add or remove one
      database host in the inventory.
    quiet: true

- name: Prepare for the packages
  ansible.builtin.import_tasks: before_packages.yml

- name: Configure etcd
  ansible.builtin.import_tasks: configure.yml

- name: Restart if the configuration of a running member changed
  ansible.builtin.meta: flush_handlers

- name: Check the health of etcd
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
