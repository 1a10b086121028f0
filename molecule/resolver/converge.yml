- name: Converge
  hosts: loadbalancers:mailservers:databases:monitors:backups
  roles:
    - role: resolver
      when: not __unbound
