# No failure: the other members belong to other runs, and this host's database must remain repairable without them.
- name: Warn of problems of the witness etcd
  mail.ha.show:
    text: "WARNING: witness etcd on {{ inventory_hostname }}: {{ __witness_result.problems | join(' Also, ') }}"
  when: __witness_result.problems | default([]) | length > 0
