- name: Give webmail its database role
  hosts: databases
  roles:
    - role: directory

- name: Open its ports
  hosts: loadbalancers:mailservers
  roles:
    - role: host_firewall

- name: Put it behind the VIPs
  hosts: loadbalancers
  roles:
    - role: haproxy
