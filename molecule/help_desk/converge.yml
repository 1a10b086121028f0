- name: Converge
  hosts: mailservers
  roles:
    - role: help_desk
