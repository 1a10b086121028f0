# Before any other change. A former load balancer that still ran the VIPs' instances would stop hearing the others,
# take the VIPs, and pass clients to mail servers that no longer trust it.
- name: Check whether this node was a load balancer
  ansible.builtin.stat:
    path: /usr/local/lib/ha-mail/haproxy-reload
    get_checksum: false
  register: __retire_haproxy
  ignore_unreachable: true
  any_errors_fatal: false

- name: Retire the load balancer
  when: __retire_haproxy.stat.exists | default(false)
  block:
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

    - name: Ask the remaining load balancers whether HAProxy runs
      ansible.builtin.service_facts:
      delegate_to: "{{ item }}"
      loop: "{{ groups['loadbalancers'] | default([]) }}"
      register: __retire_successors

    - name: Check that they can take over
      ansible.builtin.assert:
        that: item.ansible_facts.services['haproxy.service'].state | default('missing') == 'running'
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
