# Releases what lock.yml has taken, but not a lock that was inherited. On a node that is down the lease expires.
- name: Release the cluster lock on the database nodes
  mail.ha.cluster_lock:
    state: released
    id: "{{ hostvars['localhost'].__lock.id }}"
    directory: "{{ __lock_dir | default(omit) }}"
  delegate_to: "{{ __lock_node }}"
  loop: "{{ hostvars['localhost'].__lock.nodes | default([]) }}"
  loop_control:
    loop_var: __lock_node
  run_once: true
  changed_when: false
  timeout: 0 # the action has a timeout of its own

- name: Note that the cluster lock is released
  ansible.builtin.set_fact:
    __lock: {}
  delegate_to: localhost
  delegate_facts: true
  run_once: true
