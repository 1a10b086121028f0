- name: Converge
  hosts: loadbalancers
  roles:
    - {role: floating_address, when: __floating | length > 0}
