- name: Converge
  hosts: mailservers:databases
  roles:
    - role: site_agent
