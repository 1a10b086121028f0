- name: Converge
  hosts: loadbalancers:mailservers
  roles:
    - role: acme
