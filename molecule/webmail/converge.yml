- name: Converge
  hosts: mailservers
  roles:
    - role: webmail
