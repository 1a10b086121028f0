- name: Converge
  hosts: mailservers[0]
  vars_files: [vars/main.yml]
  roles:
    - role: clamav
