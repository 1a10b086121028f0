- name: Converge
  hosts: mailservers
  roles:
    - role: unbound
