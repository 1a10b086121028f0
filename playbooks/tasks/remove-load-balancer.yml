# For retire-load-balancer.yml, on a mail server that still has the daemons of a load balancer.
- name: Read the addresses of this node
  ansible.builtin.setup:
    gather_subset: [min, network]

- name: Check that it holds no service address
  ansible.builtin.assert:
    that: __retire_held | length == 0
    quiet: true
    fail_msg: >-
      {{ inventory_hostname }} is not in the group loadbalancers, but holds {{ __retire_held | join(', ') }};
      expected the address on a load balancer. Put the node back at the end of that group, let the VIPs prefer the
      others, and run mail.ha.site. Then take it out of the group.
  vars:
    __retire_held: >-
      {{ __vips | map(attribute='address')
         | intersect(ansible_facts.all_ipv4_addresses + ansible_facts.all_ipv6_addresses) }}

# A node that has only the package runs HAProxy with Debian's configuration after a reboot.
- name: Ask the remaining load balancers whether HAProxy runs # noqa: command-instead-of-module
  ansible.builtin.command:
    cmd: systemctl show --value --property=SubState haproxy.service
    removes: /usr/local/lib/ha-mail/haproxy-reload
  changed_when: false
  check_mode: false
  delegate_to: "{{ item }}"
  loop: "{{ groups['loadbalancers'] | default([]) }}"
  register: __retire_successors

- name: Check that they can take over
  ansible.builtin.assert:
    that: item.stdout | default('') == 'running'
    quiet: true
    fail_msg: >-
      {{ inventory_hostname }} is not in the group loadbalancers, but HAProxy does not run on {{ item.item }};
      expected it on every load balancer first. Put the node back at the end of that group, and run mail.ha.add_node.
  loop: "{{ __retire_successors.results }}"
  loop_control:
    label: "{{ item.item }}"

# VRRP moves only the marker of a floating address; the hoster may still route the address itself to this node.
- name: Check that the hoster routes the floating addresses to them
  ansible.builtin.command: /usr/local/lib/ha-mail/floating-address status
  delegate_to: "{{ item }}"
  loop: "{{ groups['loadbalancers'] | default([]) }}"
  changed_when: false
  check_mode: false
  when: __floating | length > 0

# keepalived's configuration has the seats too, and no tag may give one to a node that has no copy of it.
- name: Read the stored placement, and refuse to change it in the same run
  ansible.builtin.include_role:
    name: replicator
    tasks_from: plan
    apply: {tags: [always]}
  vars:
    __replicator_run_roles: [keepalived]
  when: __replicated

- name: Record which release configures this node
  mail.ha.node_release:
    record: true

- name: Drop the VIPs from keepalived, and remove the daemons that served them
  ansible.builtin.include_role:
    name: "{{ __retire_step.role }}"
    tasks_from: "{{ __retire_step.tasks }}"
    apply: {tags: [always]}
  loop:
    - {role: keepalived, tasks: main}
    - {role: floating_address, tasks: remove}
    - {role: haproxy, tasks: remove}
  loop_control:
    loop_var: __retire_step
