# Every node of the play runs this, for those who use the node know best whether they still do.
- name: Check that the cluster can do without {{ maintenance_enter_node }}
  ansible.builtin.include_role:
    name: cluster_gate
  vars:
    cluster_gate_may_lose: "{{ maintenance_enter_node }}"
    cluster_gate_patience: 30 # an address may just be on its way
    cluster_gate_show: false
  when: not maintenance_enter_alone

- name: Hand over its work
  mail.ha.node_maintenance:
    state: drain
  when: inventory_hostname == maintenance_enter_node and maintenance_enter_node in maintenance_enter_switched
  register: __maintenance_enter_switch

- name: Wait until no load balancer sends new sessions to the node
  mail.ha.haproxy_info:
  register: __maintenance_enter_balancer
  until: __maintenance_enter_balancer.servers | selectattr('name', 'equalto', maintenance_enter_node) | selectattr('usable') | length == 0
  retries: 15
  delay: 1
  when: &balancers
    - inventory_hostname in maintenance_enter_loadbalancers
    - maintenance_enter_node in maintenance_enter_mailservers
    - not ansible_check_mode

- name: End the remaining sessions
  mail.ha.haproxy_sessions:
    server: "{{ maintenance_enter_node }}"
    patience: "{{ maintenance_enter_sessions }}"
  when: *balancers

- name: Check that no client uses {{ maintenance_enter_node }}
  ansible.builtin.include_role:
    name: cluster_gate
  vars:
    cluster_gate_unused: "{{ maintenance_enter_node }}"
    cluster_gate_patience: "{{ maintenance_enter_patience }}"
    cluster_gate_show: false
  when: maintenance_enter_node in maintenance_enter_switched and not maintenance_enter_alone and not ansible_check_mode

- name: Wait until the hoster routes the floating addresses to the other load balancers
  ansible.builtin.command: /usr/local/lib/ha-mail/floating-address status
  register: __maintenance_enter_floating
  changed_when: false
  until: __maintenance_enter_floating.rc == 0
  retries: 100
  delay: 3
  when:
    - maintenance_enter_floating and not ansible_check_mode
    - inventory_hostname != maintenance_enter_node
    - "[inventory_hostname, maintenance_enter_node] is subset(maintenance_enter_loadbalancers)"
