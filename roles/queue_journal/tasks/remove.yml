# Postfix must have stopped using it.
- name: Remove queue replication, with the replicas of other nodes' queues
  ansible.builtin.import_tasks: configure.yml
  vars: {__queue_journal_state: absent}
