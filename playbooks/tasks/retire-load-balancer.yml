# Before any other change. A former load balancer that still ran the VIPs' instances would stop hearing the others,
# take the VIPs, and pass clients to mail servers that no longer trust it.
- name: Look whether this node was a load balancer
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
          others, and run site.yml. Then take it out of the group.
      vars:
        __retire_held: >-
          {{ __vips | map(attribute='address')
             | intersect(ansible_facts.all_ipv4_addresses + ansible_facts.all_ipv6_addresses) }}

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
