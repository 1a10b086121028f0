- name: Converge
  hosts: mailservers
  roles:
    - role: password_page
