- name: Converge
  hosts: mailservers[0]
  vars_files: [vars.yml]
  roles:
    - role: clamav
