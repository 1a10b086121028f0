- name: A message reaches the archive and its second copy, and then leaves the mail servers
  hosts: backups
  gather_facts: false
  vars:
    __verify_sender: "{{ groups['mailservers'] | first }}"
  tasks:
    - name: Choose a subject
      ansible.builtin.set_fact:
        __verify_subject: "m{{ now().timestamp() | hash('sha1') }}"

    - name: Send a message to an alias
      ansible.builtin.command:
        cmd: sendmail -f ben@alpha.test sales@alpha.test
        stdin: "Subject: {{ __verify_subject }}\n\ntext"
      changed_when: false
      delegate_to: "{{ __verify_sender }}"

    - name: Find it under the account behind the alias
      ansible.builtin.command: >-
        /usr/local/lib/ha-mail/archive search --json --reason=molecule --address=anna@alpha.test
        --subject={{ __verify_subject }}
      register: __verify_found
      changed_when: false
      until: (__verify_found.stdout | from_json).messages | default([]) | length == 1
      retries: 15
      delay: 3

    - name: Wait until no mail server keeps it for the archive
      ansible.builtin.command: grep -rlF {{ __verify_subject }} /var/lib/ha-mail-queue-journal/archive
      register: __verify_kept
      changed_when: false
      failed_when: __verify_kept.stdout | length > 0
      until: __verify_kept.stdout | length == 0
      retries: 30
      delay: 3
      delegate_to: "{{ item }}"
      loop: "{{ groups['mailservers'] }}"

    - name: Verify both copies
      ansible.builtin.command: /usr/local/lib/ha-mail/archive check
      register: __verify_check
      changed_when: false
      failed_when: __verify_check.rc != 0 or 'the second copy has' not in __verify_check.stdout

    - name: Check that a mail server cannot log in there
      ansible.builtin.command:
        argv: [timeout, "2", bash, -c, "exec 3<>/dev/tcp/{{ hostvars[inventory_hostname].mail_address }}/22"]
      register: __verify_reached
      changed_when: false
      failed_when: __verify_reached.rc == 0
      delegate_to: "{{ __verify_sender }}"
