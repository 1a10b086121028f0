- name: Wait until the mailbox replicas are merged
  ansible.builtin.include_role:
    name: replicator
    tasks_from: convert_finish
  when: inventory_hostname in __replicator_plan.converting | default([]) and not ansible_check_mode
