- name: Check the health of {{ maintenance_exit_node }}
  ansible.builtin.include_role:
    name: cluster_gate
  vars:
    cluster_gate_well: "{{ maintenance_exit_node }}"
    cluster_gate_patience: "{{ 0 if ansible_check_mode else maintenance_exit_patience }}"
    cluster_gate_show: false
  when: maintenance_exit_node in maintenance_exit_switched and not (maintenance_exit_alone or maintenance_exit_closed)

- name: Put the node back in service
  mail.ha.node_maintenance:
    state: ready
  when: inventory_hostname == maintenance_exit_node and maintenance_exit_node in maintenance_exit_switched
  register: __maintenance_exit_switch

- name: Check that it has its share of the work again
  ansible.builtin.include_role:
    name: cluster_gate
  vars:
    cluster_gate_well: "{{ '' if maintenance_exit_full else maintenance_exit_node }}"
    cluster_gate_patience: "{{ maintenance_exit_patience }}"
    cluster_gate_show: false
  when: not ansible_check_mode and not maintenance_exit_closed
