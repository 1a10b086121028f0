# The counterpart of retire-load-balancer.yml on the remaining load balancers: they keep a mail server as a VRRP peer
# until this run has seen that it no longer runs the VIPs' instances.
- name: Look for VRRP peers among the mail servers that this run has not reached
  ansible.builtin.include_tasks: check-load-balancer-peers.yml
  vars:
    __former_unseen: >-
      {{ groups['mailservers'] | difference(groups['loadbalancers']) | map('extract', hostvars)
         | rejectattr('__retire_haproxy.stat', 'defined') | map(attribute='inventory_hostname') | list }}
  when: __former_unseen | length > 0
