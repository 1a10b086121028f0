- name: Nobody can come to the backups from a machine that is broken into
  hosts: backups
  gather_facts: false
  tasks:
    - name: Read who listens for others
      ansible.builtin.command: ss --listening --tcp --numeric --no-header --processes
      register: __verify_listening
      changed_when: false
      failed_when: __verify_listening.stdout is search('(dovecot|postgres|restic)')

    - name: Check that a mailserver reaches nothing there
      ansible.builtin.command:
        argv: [timeout, "2", bash, -c, "exec 3<>/dev/tcp/{{ hostvars[inventory_hostname].mail_address }}/{{ item }}"]
      loop: [22, 5432, 24245]
      register: __verify_reached
      changed_when: false
      failed_when: __verify_reached.rc == 0
      delegate_to: "{{ groups['mailservers'] | first }}"

- name: The replicator answers only backup hosts at their port
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Ask with the certificate of a mailserver
      ansible.builtin.shell:
        cmd: >-
          set -o pipefail; (echo '{}'; sleep 1)
          | timeout 5 openssl s_client -quiet -cert /etc/ha-mail/tls/node.crt -key /etc/ha-mail/tls/node.key
          -connect 127.0.0.1:{{ mail_ports.replicator_backups }} 2>&1
        executable: /bin/bash
      register: __verify_answer
      changed_when: false
      failed_when: __verify_answer.stdout is not search('alert') or __verify_answer.stdout is search('TypeError')

- name: The log of the directory goes on when another database leads
  hosts: backups
  gather_facts: false
  vars:
    __verify_log: "{{ backup_path }}/present/directory/wal"
    __verify_found: "{{ __verify_members.stdout | from_json }}"
    __verify_leader: "{{ (__verify_found | selectattr('Role', 'equalto', 'Leader') | first).Member }}"
    __verify_next: "{{ (__verify_found | rejectattr('Role', 'equalto', 'Leader') | first).Member }}"
    # A new leader begins a timeline, and the log a file with its number.
    __verify_timeline: "{{ '%08X.history' | format(__verify_found[0].TL + 1) }}"
  tasks:
    - name: Ask a database for its cluster
      ansible.builtin.command: patronictl list --format json
      register: __verify_members
      changed_when: false
      delegate_to: "{{ groups['databases'] | first }}"

    - name: Let another one lead
      ansible.builtin.command:
        argv: [patronictl, switchover, --force, --leader, "{{ __verify_leader }}", --candidate, "{{ __verify_next }}"]
      changed_when: true
      delegate_to: "{{ groups['databases'] | first }}"

    - name: Wait for its first piece of the log
      ansible.builtin.wait_for:
        path: "{{ __verify_log }}/{{ __verify_timeline }}"
        timeout: 60

    - name: Give it back
      ansible.builtin.command:
        argv: [patronictl, switchover, --force, --leader, "{{ __verify_next }}", --candidate, "{{ __verify_leader }}"]
      changed_when: true
      delegate_to: "{{ groups['databases'] | first }}"
      register: __verify_back
      until: __verify_back is success
      retries: 10
      delay: 3

    - name: Prove that the directory comes back from it, and a mailbox
      ansible.builtin.command: systemctl start ha-mail-prove-restore # noqa: command-instead-of-module
      changed_when: true

    - name: Ask the cluster's check
      ansible.builtin.command: /usr/local/lib/ha-mail/backup-health
      changed_when: false
