- name: Both nodes have what is new, and run it
  hosts: lb2:mail3
  gather_facts: false
  tasks:
    - name: Ask dpkg
      ansible.builtin.command: dpkg-query --show libssl3t64
      register: __verify_version
      changed_when: false
      failed_when: "'+newer' not in __verify_version.stdout"

    - name: Look for processes that run the old library
      ansible.builtin.shell: grep -ls 'libssl.*(deleted)' /proc/[0-9]*/maps
      register: __verify_old
      changed_when: false
      failed_when: __verify_old.stdout_lines | length > 0

- name: Nothing was lost, and nobody had to wait for long
  hosts: localhost
  gather_facts: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __verify_root: "{{ playbook_dir }}/../.."
    __verify_report: "{{ lookup('ansible.builtin.file', __verify_root ~ '/.cache/ledger/molecule-upgrade/report.json') | from_json }}"
  tasks:
    - name: Read the ledger's verdict
      ansible.builtin.assert:
        that:
          - __verify_report.verdict.ok
          - __verify_report.messages.sent > 30
        fail_msg: "{{ __verify_report.verdict | to_json }}"

    - name: Upgrade again
      ansible.builtin.command:
        cmd: ansible-playbook --inventory inventories/lab/hosts.yml playbooks/upgrade.yml
        chdir: "{{ __verify_root }}"
      register: __verify_again
      changed_when: false
      failed_when: __verify_again.rc != 0 or 'There is nothing to upgrade.' not in __verify_again.stdout or __verify_again.stdout is search('changed=[1-9]')

- name: The upgrade paged nobody
  hosts: outside
  gather_facts: false
  tasks:
    - name: Read the received alerts
      ansible.builtin.command: cat /var/log/alerts.jsonl
      register: __verify_alerts
      changed_when: false

    - name: Check that heartbeats arrived, and no page
      ansible.builtin.assert:
        that:
          - __verify_fired | selectattr('severity', 'eq', 'heartbeat') | list | length > 0
          - __verify_fired | selectattr('severity', 'eq', 'page') | list == []
        fail_msg: "{{ __verify_fired | unique | to_json }}"
      vars:
        __verify_fired: >-
          {{ __verify_alerts.stdout_lines | map('from_json') | selectattr('status', 'eq', 'firing')
             | map(attribute='labels') | list }}
