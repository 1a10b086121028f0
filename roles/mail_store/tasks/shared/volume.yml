- name: Find out whether this node's copy was ever used
  ansible.builtin.stat:
    path: "{{ mail_store_gluster_brick_path }}/.glusterfs"
  register: __mail_store_used
  when: mail_store_renew_copy | bool # given with -e it is a string

# While one brick is down GlusterFS heals nothing between the others, so what they lack now would be lost.
- name: Compare the replicas from which this one is rebuilt
  ansible.builtin.include_tasks: compare.yml
  vars:
    __mail_store_compared_nodes: >-
      {{ mail_store_members[:3] | rejectattr('address', 'equalto', mail_store_address)
         | map(attribute='name') | list }}
    mail_store_compare_read: names
    mail_store_compare_patience: 20
    __mail_store_compared_advice: >-
      This node's copy would be rebuilt from them, and what one of them lacks may have been on this node's old
      disk. If that can still be read, put it back. Otherwise run this again with mail_store_renew_anyway=true (-e):
      what only one of them has is then copied to all.
  when:
    - mail_store_renew_copy | bool and not mail_store_renew_anyway | bool
    - __mail_store_has_copy and not __mail_store_used.stat.exists

- name: Create, join or adjust the volume
  mail.ha.gluster_volume:
    name: "{{ mail_store_gluster_volume }}"
    address: "{{ mail_store_address }}"
    members: "{{ __mail_store_addresses }}"
    brick_members: "{{ __mail_store_gluster_brick_members }}"
    brick_path: "{{ mail_store_gluster_brick_path }}"
    options: "{{ __mail_store_gluster_options }}"
    renew_brick: "{{ mail_store_renew_copy }}"
    brick_size: "{{ __mail_store_compared.bytes | default(0) }}"
  # In check mode glusterd may not be running, and then the volume cannot be read.
  when: >-
    not ansible_check_mode or (__mail_store_deployed.packages | default([]) | length == 0
                               and 'start' not in __mail_store_glusterd.units['glusterd.service'] | default([]))
