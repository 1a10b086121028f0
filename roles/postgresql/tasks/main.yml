- name: Check the variables that depend on each other
  ansible.builtin.assert:
    that:
      - postgresql_address in postgresql_members | map(attribute='address')
      - postgresql_patroni_loop_wait | int + 2 * postgresql_patroni_retry_timeout | int <= postgresql_patroni_ttl | int
      - postgresql_patroni_ttl | int >= 20 and postgresql_patroni_loop_wait | int >= 1 and postgresql_patroni_retry_timeout | int >= 3
    fail_msg: >-
      {{ inventory_hostname }}: found postgresql_address {{ postgresql_address }}, postgresql_patroni_ttl {{ postgresql_patroni_ttl }},
      loop_wait {{ postgresql_patroni_loop_wait }}, retry_timeout {{ postgresql_patroni_retry_timeout }}. Expected an address
      out of postgresql_members, loop_wait + 2 * retry_timeout not above ttl, and at least ttl 20, loop_wait 1, retry_timeout 3:
      Patroni would silently use other times. Raise postgresql_patroni_ttl or lower the other two.
    quiet: true

- name: Prepare for the packages
  ansible.builtin.import_tasks: before_packages.yml

# Just before Patroni gets them, because a replica cannot connect in between.
- name: Change the passwords of a rotation
  ansible.builtin.import_tasks: passwords.yml

- name: Configure this node
  ansible.builtin.import_tasks: configure.yml

- name: Apply changes of this node's configuration
  ansible.builtin.meta: flush_handlers

- name: Reconcile the cluster's settings, and check the health
  ansible.builtin.import_tasks: reconcile.yml
  when: not __postgresql_bare
