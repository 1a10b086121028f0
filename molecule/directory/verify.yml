# What the role promises, asked of the running databases; then what it must refuse.
- name: The directory as its readers and writers see it
  hosts: databases
  gather_facts: false
  vars:
    verify_reader: [psql, -XAt, "--dbname=host=/run/postgresql user=mail_reader dbname=mail"]
  tasks:
    - name: Ask every node over its own socket
      ansible.builtin.command:
        argv: "{{ verify_reader + ['--command=' ~ item.query] }}"
      loop:
        - {query: "SELECT count(*) >= 0 FROM mail.active_domains", answer: t}
        - {query: SHOW statement_timeout, answer: 5s}
        - {query: SHOW default_transaction_read_only, answer: "on"}
        - {query: "SELECT has_schema_privilege('mail', 'CREATE')", answer: f}
        - {query: "SELECT bool_or(has_table_privilege(oid, 'INSERT, UPDATE, DELETE')) FROM pg_class
             WHERE relnamespace = 'mail'::regnamespace AND relkind IN ('r', 'v')", answer: f}
        - {query: "SELECT string_agg(table_name, ' ' ORDER BY table_name) FROM information_schema.tables WHERE table_schema = 'mail'",
           answer: "account_locks account_members accounts_without_given_password active_accounts active_domains
             app_passwords audit_log direct_routes imports ldap_sync logins mailbox_seats mailboxes_by_id mirrors
             removed_mailboxes revocations routes sender_logins stored_mailboxes"}
      loop_control:
        label: "{{ item.query }}"
      register: verify_answers
      changed_when: false
      failed_when: verify_answers.rc != 0 or verify_answers.stdout != item.answer

    - name: Try what a reader must not read
      ansible.builtin.command:
        argv: "{{ verify_reader + ['--command=' ~ item] }}"
      loop:
        - SELECT password FROM mail.accounts
        - SELECT name FROM mail.seats
      register: verify_refused
      changed_when: false
      failed_when: verify_refused.rc == 0 or 'permission denied' not in verify_refused.stderr

- name: The directory from another node, over TLS
  hosts: databases
  gather_facts: false
  vars:
    verify_tls: "port={{ directory_port }} dbname=mail connect_timeout=5 sslrootcert=/etc/ha-mail/tls/ca.crt sslmode=verify-full"
    verify_other: "{{ directory_hosts | reject('match', inventory_hostname ~ '\\.') | first }}"
  tasks:
    - name: Read at another node with the reader's password
      ansible.builtin.command:
        argv: [psql, -XAt, "--dbname=host={{ verify_other }} {{ verify_tls }} user=mail_reader", "--command=SELECT count(*) >= 0 FROM mail.logins"]
      environment:
        PGPASSWORD: "{{ directory_reader_password }}"
      register: verify_remote
      changed_when: false
      failed_when: verify_remote.rc != 0 or verify_remote.stdout != 't'

    - name: Try a wrong password, and no TLS
      ansible.builtin.command:
        argv: [psql, -XAt, "--dbname=host={{ verify_other }} {{ verify_tls }} user=mail_reader {{ item.also }}", --command=SELECT 1]
      environment:
        PGPASSWORD: "{{ item.password }}"
      loop:
        - {also: "", password: wrong, error: password authentication failed}
        - {also: sslmode=disable, password: "{{ directory_reader_password }}", error: no encryption}
      loop_control:
        label: "{{ item.error }}"
      no_log: true
      register: verify_denied
      changed_when: false
      failed_when: verify_denied.rc == 0 or item.error not in verify_denied.stderr

- name: The modules against the cluster
  hosts: databases[-1]
  gather_facts: false
  module_defaults:
    mail.ha.mail_directory: &connection
      connection: {hosts: "{{ directory_hosts }}", port: "{{ directory_port }}", password: "{{ directory_writer_password }}"}
    mail.ha.mail_domain: *connection
    mail.ha.mail_account: *connection
    mail.ha.mail_alias: *connection
  vars:
    verify_lists:
      domains: [{name: verify.test, catch_all: all@verify.test}]
      accounts:
        - {address: all@verify.test, password: first-password, quota: 1MB}
        - {address: off@verify.test, password: first-password, enabled: false}
      aliases:
        - {address: team@verify.test, destinations: [inner@verify.test]}
        - {address: inner@verify.test, destinations: [all+x@verify.test, someone@foreign.test]}
    verify_reader: [psql, -XAt, "--dbname=host=/run/postgresql user=mail_reader dbname=mail"]
  tasks:
    - name: Work on a domain of its own
      block:
        - name: Say what would be done
          mail.ha.mail_directory:
            domains: "{{ verify_lists.domains }}"
            accounts: "{{ verify_lists.accounts }}"
            aliases: "{{ verify_lists.aliases }}"
          check_mode: true
          register: verify_checked
          failed_when: not verify_checked.changed or verify_checked.counts.created != 5

        - name: Do it
          mail.ha.mail_directory:
            domains: "{{ verify_lists.domains }}"
            accounts: "{{ verify_lists.accounts }}"
            aliases: "{{ verify_lists.aliases }}"
          register: verify_done
          # The same changes as check mode announced, so check mode had left nothing behind.
          failed_when: verify_done.changes != verify_checked.changes or 'first-password' in (verify_done | string)

        - name: Do it again
          mail.ha.mail_directory:
            domains: "{{ verify_lists.domains }}"
            accounts: "{{ verify_lists.accounts }}"
            aliases: "{{ verify_lists.aliases }}"
          register: verify_again
          failed_when: verify_again.changed

        - name: Look at the views
          ansible.builtin.command:
            argv: "{{ verify_reader + ['--command=' ~ item.query] }}"
          loop:
            - {query: "SELECT destination FROM mail.routes WHERE address = '@verify.test'", answer: all@verify.test}
            - {query: "SELECT destination FROM mail.routes WHERE address = 'off@verify.test'", answer: off@verify.test}
            - {query: "SELECT count(*) FROM mail.active_accounts WHERE address = 'off@verify.test'", answer: "0"}
            - {query: "SELECT count(*) FROM mail.logins WHERE username = 'off@verify.test'", answer: "0"}
            - {query: "SELECT quota_bytes FROM mail.active_accounts WHERE address = 'all@verify.test'", answer: "1048576"}
            - {query: "SELECT login FROM mail.sender_logins WHERE sender = 'team@verify.test'", answer: all@verify.test}
            - {query: "SELECT password LIKE '{ARGON2ID}%' FROM mail.logins WHERE username = 'all@verify.test'", answer: t}
          loop_control:
            label: "{{ item.query }}"
          register: verify_views
          # This node may be a replica, and the one whose confirmation the commit did not wait for.
          until: verify_views.stdout == item.answer
          retries: 10
          delay: 1
          changed_when: false

        - name: Who gets an address later has another mailbox, and can have the old one back
          mail.ha.mail_account:
            address: next@verify.test
            mailbox: "{{ item.mailbox | default(omit) }}"
            password: first-password
            state: "{{ item.state | default('present') }}"
          loop:
            - {state: present}
            - {state: absent}
            - {state: present}
            - {mailbox: previous}
          loop_control:
            label: "{{ item }}"
          register: verify_mailbox
          failed_when: not verify_mailbox.changed

        - name: That was the first owner's, and the second one can be named
          mail.ha.mail_account:
            address: next@verify.test
            mailbox: "{{ verify_mailbox.results[3].changes[0].before.mailbox }}"
          register: verify_named
          failed_when: >-
            verify_named.changes[0].before.mailbox != verify_mailbox.results[1].changes[0].before.mailbox
            or verify_named.changes[0].after.mailbox != verify_mailbox.results[3].changes[0].before.mailbox

        - name: Remove that account
          mail.ha.mail_account:
            address: next@verify.test
            state: absent

        - name: A new password is a change, and is not shown
          mail.ha.mail_account:
            address: all@verify.test
            password: second-password
          diff: true
          register: verify_password
          failed_when: not verify_password.changed or verify_password.diff.after['account all@verify.test'].password != '(changed)'

        - name: Refused inputs
          block:
            - name: Remove a domain that is in use
              mail.ha.mail_domain:
                name: verify.test
                state: absent
            - name: That must not succeed
              ansible.builtin.fail:
                msg: not refused
          rescue:
            - name: The refusal says why
              ansible.builtin.assert:
                that: ansible_failed_result.msg == expected
              vars:
                expected: >-
                  domain verify.test still has 2 account(s) and 2 alias(es); remove them first, or set force to remove them with it
      always:
        - name: Remove what was made
          mail.ha.mail_domain:
            name: verify.test
            state: absent
            force: true

- name: What the role refuses
  hosts: databases
  gather_facts: true
  module_defaults:
    mail.ha.mail_directory: &writer
      connection: {hosts: "{{ directory_hosts }}", port: "{{ directory_port }}", password: "{{ directory_writer_password }}"}
  vars:
    verify_lists:
      domains: [{name: negative.test}]
      accounts: [{address: only@negative.test, password: some-password, seat: "{{ directory_seats[0].name }}"}]
  tasks:
    - name: Give the first seat an account
      mail.ha.mail_directory:
        domains: "{{ verify_lists.domains }}"
        accounts: "{{ verify_lists.accounts }}"

    - name: Take the first seat out of the list
      block:
        - name: Apply the role without the first seat
          ansible.builtin.include_role:
            name: directory
          vars:
            directory_seats: "{{ mail_seats[1:] | mail.ha.members_of_seats(mail_internal_domain) }}"
        - name: That must not succeed
          ansible.builtin.fail:
            msg: not refused
      rescue:
        - name: The refusal names the seat and the way out
          ansible.builtin.assert:
            that:
              - ansible_failed_result.msg is match('seat ' ~ mail_seats[0].name ~ ' cannot be removed')
              - ansible_failed_result.msg is search('it still has [0-9]+ account.s.; give them another seat first')
      always:
        - name: Remove the account
          mail.ha.mail_directory:
            domains: [{name: negative.test, state: absent}]
            accounts: [{address: only@negative.test, state: absent}]

    - name: The seats are all still there, and the role finds nothing to do
      ansible.builtin.include_role:
        name: directory
        tasks_from: reconcile

    - name: Nothing was changed by the refused run
      ansible.builtin.assert:
        that: __directory_result is not changed

# A site's directory is opened by every later release: made here as the first one did, in a database of its own.
- name: A directory of the first release
  hosts: databases
  gather_facts: false
  become: true
  become_user: postgres
  module_defaults:
    mail.ha.mail_directory_schema:
      database: mail_first
      roles: "{{ __verify_roles }}"
      seats: "{{ mail_seats | mail.ha.members_of_seats(mail_internal_domain) }}"
  vars:
    __verify_places: "{{ query('ansible.builtin.fileglob', '../../roles/directory/files/migrations/*.sql') | sort }}"
    __verify_files: "{{ dict(__verify_places | map('basename') | zip(query('ansible.builtin.file', *__verify_places, rstrip=false))) }}"
    __verify_first: [001-tables.sql, 002-views.sql]
    __verify_roles:
      - {name: mail_reader, password: "{{ directory_reader_password }}", connection_limit: 80, settings: "{{ __verify_settings.reader }}"}
      - {name: mail_writer, password: "{{ directory_writer_password }}", connection_limit: 10, settings: "{{ __verify_settings.writer }}"}
    __verify_settings:
      reader: {default_transaction_read_only: "on", idle_in_transaction_session_timeout: 10s, lc_messages: C, statement_timeout: 5s}
      writer: {idle_in_transaction_session_timeout: 60s, lc_messages: C, lock_timeout: 10s, statement_timeout: 30s}
    __verify_psql: [psql, -XAt, --set=ON_ERROR_STOP=1, --dbname=mail_first]
  tasks:
    - name: Make it
      mail.ha.mail_directory_schema:
        migrations: "{{ __verify_files | dict2items | selectattr('key', 'in', __verify_first) | items2dict }}"
      register: __verify_made

    - name: Fill it
      ansible.builtin.command:
        argv: "{{ __verify_psql + ['--command=' ~ __verify_filling] }}"
      vars:
        __verify_filling: >-
          INSERT INTO mail.domains VALUES ('a.test', 'anna@a.test', true), ('b.test', NULL, false);
          INSERT INTO mail.accounts (address, password, quota_bytes, seat, enabled) VALUES
          ('anna@a.test', '{X}x', 5, '{{ mail_seats[0].name }}', true), ('ben@a.test', '{X}x', 0, '{{ mail_seats[0].name }}', false);
          INSERT INTO mail.aliases (address) VALUES ('info@a.test'); INSERT INTO mail.alias_destinations VALUES ('info@a.test', 'anna@a.test')
      changed_when: false
      when: __verify_made.leader

    - name: Bring it up to date
      mail.ha.mail_directory_schema:
        migrations: "{{ __verify_files }}"

    - name: All is there
      ansible.builtin.command:
        argv: "{{ __verify_psql + ['--command=' ~ item.query] }}"
      loop:
        - {query: "SELECT string_agg(address || ' ' || quota_bytes || ' ' || enabled, ', ' ORDER BY address) FROM mail.accounts",
           answer: "anna@a.test 5 true, ben@a.test 0 false"}
        - {query: "SELECT string_agg(address || ' ' || destination, ', ' ORDER BY address) FROM mail.routes",
           answer: "@a.test anna@a.test, anna@a.test anna@a.test, ben@a.test ben@a.test, info@a.test anna@a.test"}
        - {query: "SELECT count(*) FROM mail.recipients('ben@a.test')", answer: "0"}
        - {query: "SELECT string_agg(mailbox, ' ') FROM mail.recipients('info+x@a.test', 2)", answer: anna@a.test}
        # Everybody's mail is where it was.
        - {query: "SELECT string_agg(mailbox, ' ' ORDER BY address) FROM mail.accounts", answer: a.test/anna a.test/ben}
        - {query: "SELECT string_agg(address || ' ' || mailbox || ' ' || active, ', ' ORDER BY address) FROM mail.stored_mailboxes",
           answer: "anna@a.test a.test/anna true, ben@a.test a.test/ben false"}
      loop_control:
        label: "{{ item.query }}"
      register: __verify_there
      until: __verify_there.stdout == item.answer
      retries: 10
      delay: 1
      changed_when: false

    # Whose mail an older release left in the store is not known, so places without a number may be full.
    - name: Give an address of it to somebody who had none
      ansible.builtin.command:
        argv: "{{ __verify_psql + ['--command=' ~ __verify_new] }}"
      vars:
        __verify_new: >-
          INSERT INTO mail.accounts (address, password, seat) VALUES ('new@a.test', '{X}x', '{{ mail_seats[0].name }}') RETURNING mailbox
      register: __verify_given
      changed_when: false
      failed_when: __verify_given.stdout_lines[0] is not match('a.test/new[+][0-9]{10}$')
      when: __verify_made.leader

    - name: Its mailbox is found under a name of its own when it is gone, at the seat that it had, until its time is over
      ansible.builtin.command:
        argv: "{{ __verify_psql + ['--quiet', '--command=' ~ __verify_gone] }}"
      vars:
        __verify_number: "{{ __verify_given.stdout_lines[0].split('+')[1] }}"
        __verify_row: new..{{ __verify_number }}@a.test|{{ mail_seats[0].name }}|a.test/new+{{ __verify_number }}|f
        __verify_gone: >-
          DELETE FROM mail.accounts WHERE address = 'new@a.test'; SELECT address, seat_name, mailbox, active FROM mail.stored_mailboxes WHERE mailbox ~ 'new';
          UPDATE mail.mailboxes SET kept_until = now() WHERE name ~ 'new'; SELECT count(*) FROM mail.stored_mailboxes WHERE mailbox ~ 'new'
      register: __verify_kept
      changed_when: false
      failed_when: __verify_kept.stdout_lines != [__verify_row, '0']
      when: __verify_made.leader

    - name: Remove it
      ansible.builtin.command:
        argv: [psql, -X, --command=DROP DATABASE mail_first WITH (FORCE)]
      changed_when: false
      when: __verify_made.leader
