# What a loadbalancer (and through it a client) gets from Postfix, with an account that exists only for this test.
- name: 1. Create a test account
  hosts: databases[0]
  gather_facts: false
  tasks: &account_sql
    - name: Write the directory as its writer does, wherever the leader is
      ansible.builtin.command:
        cmd: psql --no-psqlrc --quiet --set ON_ERROR_STOP=1 --file=-
        stdin: "{{ verify_sql }}"
      environment:
        PGHOST: "{{ directory_hosts | join(',') }}"
        PGPORT: "{{ directory_port | string }}"
        PGDATABASE: mail
        PGUSER: mail_writer
        PGPASSWORD: "{{ directory_writer_password }}"
        PGTARGETSESSIONATTRS: read-write
        PGSSLMODE: verify-full
        PGSSLROOTCERT: /etc/ha-mail/tls/ca.crt
      changed_when: false
      no_log: true
  vars:
    verify_sql: |
      BEGIN;
      DELETE FROM mail.accounts WHERE domain = 'verify.test';
      DELETE FROM mail.domains WHERE name = 'verify.test';
      INSERT INTO mail.domains (name) VALUES ('verify.test');
      INSERT INTO mail.accounts (address, password, seat)
      VALUES ('user@verify.test', '{PLAIN}right', '{{ directory_seats[0].name }}');
      COMMIT;

- name: 2. Save the present end of the journals
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Save the position in the journal
      ansible.builtin.command: journalctl -n 0 --show-cursor --no-pager -q
      register: verify_cursor
      changed_when: false

- name: 3. Test every mailserver from the loadbalancers
  hosts: mailservers
  gather_facts: false
  vars:
    # Neither the loadbalancer's address nor one of the lab (RFC 5737).
    verify_client: 192.0.2.77
  tasks:
    - name: Run the tests against this mailserver
      ansible.builtin.script:
        cmd: >-
          ask-postfix.py --host={{ mail_address }} --client={{ verify_client }}
          --account=user@verify.test --password=right --smtp={{ mail_ports.proxied_smtp }}
          --submission={{ mail_ports.proxied_submission }} --submissions={{ mail_ports.proxied_submissions }}
          --health={{ mail_ports.health_postfix }}
        executable: /usr/bin/python3
      delegate_to: "{{ groups['loadbalancers'][groups['mailservers'].index(inventory_hostname) % groups['loadbalancers'] | length] }}"
      register: verify_asked
      changed_when: false

    - name: Judge the answers
      ansible.builtin.assert:
        that:
          - "answers['banner'][0] == 220"
          - "answers['auth before TLS'][1] == 'False'"
          - "answers['auth on the inbound port'][1] == 'False'"
          - "answers['size'][1] | int == 52428800"
          - "answers['unknown recipient'][0] == 550 and answers['unknown recipient'][1].startswith('5.1.1')"
          - "answers['known recipient'][0] == 250"
          - "answers['subaddress'][0] == 250"
          - "answers['relay'][0] == 554"
          - "answers['relay as a local sender'][0] == 554"
          - "answers['over-size'][0] == 552"
          - "answers['submission: auth before TLS'][1] == 'False'"
          - "answers['submission: mail before TLS'][0] == 530"
          - "answers['submission: without login'][0] in [530, 553, 554]"
          - "answers['submissions: without login'][0] in [530, 553, 554]"
          - "answers['submission: wrong password'][0] == 535 and answers['submission: wrong password'][1] | float >= 1.5"
          - "answers['submissions: wrong password'][0] == 535 and answers['submissions: wrong password'][1] | float >= 1.5"
          - "answers['submission: foreign name'][0] == 553"
          - "answers['submissions: foreign name'][0] == 553"
          - "answers['submission: own name'][0] == 250"
          - "answers['submissions: own name'][0] == 250"
          - "answers['modern ciphers'][0] == 220"
          - "(answers['old ciphers'][0] == 220) != postfix_internet"
          - "answers['health'][0] == 250"
          - "answers['health: mail'][0] == 554"
        fail_msg: It answered {{ answers }}
        quiet: true
      vars:
        answers: "{{ verify_asked.stdout | from_json }}"

- name: 4. Check the logs and lookups on each node, and bad input
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Read the log since the questions
      ansible.builtin.command:
        argv:
          - journalctl
          - --unit=postfix.service
          - --no-pager
          - --output=short
          - "--after-cursor={{ verify_cursor.stdout | regex_replace('^-- cursor: ', '') }}"
      register: verify_log
      changed_when: false

    - name: The log has the client's address, nothing of the health checks, and no password
      ansible.builtin.assert:
        that:
          - "'unknown[192.0.2.77]' in verify_log.stdout"
          - "'postfix/hc/' not in verify_log.stdout"
          - directory_reader_password not in verify_log.stdout
          - "verify_log.stdout is not search('postfix/\\S+: (fatal|panic|error):')"
        fail_msg: The log of Postfix is not as expected; read it with journalctl -u postfix.
        quiet: true
      no_log: true

    - name: Ask the running maps over every way to the directory
      ansible.builtin.command: postmap -q {{ item.key }} pgsql:/etc/postfix/directory/{{ item.map }}.cf
      loop:
        - {map: domains, key: verify.test}
        - {map: accounts, key: user@verify.test}
        - {map: routes, key: user@verify.test}
        - {map: senders, key: user@verify.test}
      loop_control:
        label: "{{ item.map }}"
      changed_when: false

    - name: Read the configuration before the bad inputs
      ansible.builtin.stat:
        path: /etc/postfix/main.cf
      register: verify_before

    - name: Inputs that contradict each other are refused, all in one message
      block:
        - name: Apply them
          ansible.builtin.include_role:
            name: postfix
          vars:
            postfix_message_size_limit: 50
            postfix_directory_sockets: []
            postfix_directory_hosts: []
            postfix_retry_first: 60
            postfix_retry_longest: 30

        - name: Fail if they were accepted
          ansible.builtin.fail:
            msg: accepted
      rescue:
        - name: The refusal names each of them
          ansible.builtin.assert:
            that:
              - "'postfix_message_size_limit is 50 bytes: below 1048576 (1 MiB)' in ansible_failed_result.msg"
              - "'postfix_directory_sockets and postfix_directory_hosts are both empty' in ansible_failed_result.msg"
              - "'postfix_retry_first (60 s) must lie between 3 and postfix_retry_longest (30 s)' in ansible_failed_result.msg"
            fail_msg: "Found: {{ ansible_failed_result.msg }}"
            quiet: true

    - name: A value that does not exist is refused
      block:
        - name: Apply the role with this value
          ansible.builtin.include_role:
            name: postfix
          vars:
            postfix_inet_protocols: ipv5

        - name: Fail if it was accepted
          ansible.builtin.fail:
            msg: accepted
      rescue:
        - name: The refusal names the choices
          ansible.builtin.assert:
            that: "'postfix_inet_protocols must be one of: all, ipv4, ipv6, got: ipv5' in ansible_failed_result.msg"
            fail_msg: "Found: {{ ansible_failed_result.msg }}"
            quiet: true

    - name: Read the configuration after them
      ansible.builtin.stat:
        path: /etc/postfix/main.cf
      register: verify_after

    - name: Nothing was changed
      ansible.builtin.assert:
        that:
          - verify_before.stat.checksum == verify_after.stat.checksum
          - verify_before.stat.mtime == verify_after.stat.mtime
        quiet: true

- name: 5. Remove the test account
  hosts: databases[0]
  gather_facts: false
  tasks: *account_sql
  vars:
    verify_sql: |
      BEGIN;
      DELETE FROM mail.accounts WHERE domain = 'verify.test';
      DELETE FROM mail.domains WHERE name = 'verify.test';
      COMMIT;
