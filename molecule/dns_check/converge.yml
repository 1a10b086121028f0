- name: Converge
  hosts: mailservers
  roles:
    - role: dns_check
