- name: Converge
  hosts: mailservers
  roles:
    - role: mta_sts
