- name: Converge
  hosts: mailservers
  roles:
    - role: postsrsd
