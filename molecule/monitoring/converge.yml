- name: Converge
  hosts: monitors
  roles:
    - role: monitoring
