# By its playbook, which runs others as processes of their own; with numbers as -e NAME=VALUE gives them, and more than one run.
- name: Converge
  hosts: localhost
  gather_facts: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Freeze HAProxy twice
      ansible.builtin.command:
        cmd: >-
          ansible-playbook --inventory inventories/lab/hosts.yml playbooks/drill.yml
          -e drill_fault=haproxy-frozen -e drill_runs=2 -e drill_hold=16 -e drill_heal=25
        chdir: "{{ playbook_dir }}/../.."
      changed_when: true
