- name: Converge
  hosts: mailservers
  roles:
    - role: rspamd
