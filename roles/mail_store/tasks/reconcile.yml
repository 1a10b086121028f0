# main.yml has to do this earlier, before it mounts the volume.
- name: Reconcile the GlusterFS volume
  ansible.builtin.include_tasks: shared/volume.yml
  when: __mail_store_kind == 'glusterfs' and __mail_store_volume_reconciled is not defined

# GlusterFS can report a brick as healed that still lacks files.
- name: Wait until this node's new replica is in sync
  ansible.builtin.include_tasks: compare.yml
  when: mail_store_renew_copy | bool and __mail_store_has_copy and not ansible_check_mode

- name: Bind the store to the directory
  ansible.builtin.include_role:
    name: directory
    tasks_from: mark_store
  when: inventory_hostname in __directory_store_nodes | default([])
