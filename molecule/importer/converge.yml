- name: Converge
  hosts: backups
  roles:
    - role: importer
