# The other nodes stop trusting a former load balancer minutes before keepalived would move its addresses.
- name: Read the addresses of this node
  ansible.builtin.command: ip -brief address show
  register: __haproxy_addresses
  changed_when: false
  check_mode: false

- name: Check that it holds no service address
  ansible.builtin.assert:
    that: __haproxy_held | length == 0
    quiet: true
    fail_msg: >-
      {{ inventory_hostname }} is not in the group loadbalancers, but holds {{ __haproxy_held | join(', ') }}; expected the
      address on a load balancer. Put it back at the end of that group, let the VIPs prefer the others, and run
      site.yml. Then take it out of the group.
  vars:
    __haproxy_held: >-
      {{ __haproxy_addresses.stdout.split() | map('regex_replace', '/.*', '') | intersect(__haproxy_moving) }}
