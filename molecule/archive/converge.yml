- name: Converge
  hosts: backups
  roles:
    - role: archive
