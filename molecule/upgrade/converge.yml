- name: Publish newer packages for a loadbalancer and a mailserver
  hosts: lb2:mail3
  gather_facts: false
  tasks:
    - name: Make an archive in which they are newer
      ansible.builtin.script:
        cmd: ../../tests/newer-packages libssl3t64 {{ 'haproxy' if inventory_hostname == 'lb2' else '' }}
      changed_when: true

- name: Make room for the ledger
  hosts: outside
  gather_facts: false
  tasks:
    - name: Remove what an earlier run has left
      ansible.builtin.file:
        path: /var/lib/ha-mail-ledger/molecule-upgrade
        state: absent

    - name: Empty the log of received alerts
      ansible.builtin.copy:
        content: ""
        dest: /var/log/alerts.jsonl
        mode: '0644'

- name: Upgrade while mail flows
  hosts: localhost
  gather_facts: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __converge_ledger: {ledger_name: molecule-upgrade}
    __converge_playbook: [ansible-playbook, --inventory, inventories/lab/hosts.yml]
  tasks:
    - name: Start the ledger, and upgrade
      block:
        - name: Start the ledger
          ansible.builtin.command:
            argv: "{{ __converge_playbook + ['playbooks/ledger-start.yml', '--extra-vars', __converge_ledger | to_json] }}"
            chdir: "{{ playbook_dir }}/../.."
          changed_when: true

        - name: Upgrade
          ansible.builtin.command:
            argv: "{{ __converge_playbook + ['playbooks/upgrade.yml', '--extra-vars', 'only=lb2,mail3'] }}"
            chdir: "{{ playbook_dir }}/../.."
          changed_when: true
      always:
        - name: Stop the ledger, and compare it with the mailboxes
          ansible.builtin.command:
            argv: "{{ __converge_playbook + ['playbooks/' ~ item ~ '.yml', '--extra-vars', __converge_ledger | to_json] }}"
            chdir: "{{ playbook_dir }}/../.."
          changed_when: true
          loop: [ledger-stop, ledger-report]
