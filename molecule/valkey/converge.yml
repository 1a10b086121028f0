- name: Converge
  hosts: mailservers:databases
  roles:
    - role: valkey
