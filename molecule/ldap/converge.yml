- name: Converge
  hosts: mailservers
  roles:
    - role: ldap
