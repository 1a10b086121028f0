- name: Refuse limits that Valkey cannot work with
  ansible.builtin.fail:
    msg: >-
      valkey_max_memory_mib and valkey_down_after_ms: found {{ valkey_max_memory_mib }} and {{ valkey_down_after_ms }},
      expected at least 16 and 1000. Correct the inventory.
  when: valkey_max_memory_mib | int < 16 or valkey_down_after_ms | int < 1000

- name: Configure Valkey
  ansible.builtin.import_tasks: configure.yml

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
