- name: Converge
  hosts: monitors
  roles:
    - role: prober
