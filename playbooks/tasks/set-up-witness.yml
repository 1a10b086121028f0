# The roles are included, not imported: tasks of theirs with the tag `always` must not run without the rest.
- name: Gather facts
  ansible.builtin.setup:
    gather_subset: ['!all', min, network, distribution, virtual]

- name: Check that the operating system is supported
  ansible.builtin.include_role:
    name: validate_inventory
    tasks_from: host

- name: Record which release configures the witness
  mail.ha.node_release:
    record: true
    secrets: require
    path: "{{ __release_path | default(omit) }}"

- name: Apply the roles of the witness
  ansible.builtin.include_role:
    name: "{{ __witness_role }}"
  loop: [base, certificates, host_firewall, witness]
  loop_control:
    loop_var: __witness_role
