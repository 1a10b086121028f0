- name: Converge
  hosts: witnesses:databases
  roles:
    - {role: witness, when: __is_witness_member}
