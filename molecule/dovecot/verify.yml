---
# Each mailserver's Dovecot: its health service asked by a balancer, the rest by another mailserver and by itself.
- name: Check Dovecot's health service from the balancers
  hosts: loadbalancers
  gather_facts: false
  tasks:
    - name: Ask every mailserver's health service
      ansible.builtin.command:
        argv:
          - python3
          - -c
          - |
            import socket, sys
            peer = socket.create_connection((sys.argv[1], int(sys.argv[2])), timeout=5)
            peer.sendall(b"PING\n")
            print(peer.recv(10).decode().strip())
          - "{{ hostvars[item].mail_address }}"
          - "{{ mail_ports.health_dovecot }}"
      loop: "{{ groups['mailservers'] }}"
      register: __verify_health
      changed_when: false
      failed_when: __verify_health.stdout != 'PONG'

- name: Check that Dovecot serves what it should and nothing more
  hosts: mailservers
  gather_facts: false
  vars:
    __ports: "{{ dovecot_ports }}"
  tasks:
    # After an earlier failover the journal repeats deliveries, and each one that has to wait is a warning in Dovecot's log.
    - name: Let replays that are under way finish
      ansible.builtin.command:
        argv: [journalctl, --quiet, --unit=ha-mail-queue-replay, --since=-10s, --output=cat]
      register: __verify_replays
      changed_when: false
      failed_when: false # the log is judged below in any case
      until: __verify_replays.stdout == ''
      retries: 30
      delay: 2

    - name: Remember where the journal ends
      ansible.builtin.command: journalctl -n 0 --show-cursor --no-pager -q
      register: __verify_cursor
      changed_when: false

    # The seat may be anywhere; whoever holds it must show a certificate for this very address.
    - name: Verify TLS at two seats for IMAP and POP3
      ansible.builtin.command:
        argv:
          - openssl
          - s_client
          - -brief
          - -verify_return_error
          - -CAfile
          - "{{ dovecot_tls_dir | default('/etc/ha-mail/tls') }}/ca.crt"
          - -verify_ip
          - "{{ item.0.address }}"
          - -connect
          - "{{ '[' ~ item.0.address ~ ']' if ':' in item.0.address else item.0.address }}:{{ __ports[item.1] }}"
        stdin: ""
      loop: "{{ dovecot_seats[:2] | product(['imaps', 'pop3s']) | list }}"
      loop_control:
        label: "{{ item.0.name }} {{ item.1 }}"
      register: __verify_tls
      changed_when: false
      failed_when: "'Verification: OK' not in __verify_tls.stderr"

    - name: Check that a TLS 1.1 handshake is refused
      ansible.builtin.command:
        argv: [openssl, s_client, -brief, -tls1_1, -cipher, "DEFAULT@SECLEVEL=0", -connect, "{{ dovecot_seats[0].address }}:{{ __ports.imaps }}"]
        stdin: ""
      register: __verify_old_tls
      changed_when: false
      failed_when: "'alert protocol version' not in __verify_old_tls.stderr"

    - name: List what Dovecot listens on
      ansible.builtin.command: ss -Hltnp
      register: __verify_listeners
      changed_when: false

    - name: Ask the running Dovecot
      ansible.builtin.command: doveconf -h ssl ssl_min_protocol mail_driver mail_fsync mmap_disable lmtp_proxy auth_failure_delay
      register: __verify_settings
      changed_when: false

    - name: Look up an account of the directory
      ansible.builtin.command: doveadm user -f home {{ mail_accounts[0].address }}
      register: __verify_user
      changed_when: false

    - name: See Postfix's sockets
      ansible.builtin.stat:
        path: /run/dovecot/{{ item }}
      loop: [lmtp-postfix, auth-postfix, quota-postfix]
      register: __verify_sockets

    - name: Check the results
      ansible.builtin.assert:
        that:
          - __wrong_ports | length == 0
          - >-
            __verify_listeners.stdout | regex_findall('([^ ]+):' ~ __ports.dovecot_metrics ~ ' ')
            == (['127.0.0.1'] if dovecot_metrics_port | int else [])
          - __verify_settings.stdout_lines == ['required', 'TLSv1.2', 'sdbox'] + __syncing + ['yes', '2s']
          - >-
            __verify_user.stdout | trim | regex_replace('[+][0-9]+$', '')
            == dovecot_mail_path ~ '/' ~ mail_accounts[0].address.split('@')[1] ~ '/' ~ mail_accounts[0].address.split('@')[0]
          - __verify_sockets.results | map(attribute='stat.issock') | list == [true, true, true]
          - __verify_sockets.results | map(attribute='stat.mode') | unique == ['0660']
          - __verify_sockets.results | map(attribute='stat.gr_name') | unique == ['postfix']
        fail_msg: "Dovecot is not as it should be: {{ __verify_settings.stdout_lines }}, {{ __wrong_ports }}"
      vars:
        __syncing: "{{ ['always', 'no'] if mail_store_strategy | default('shared') == 'replicated' else ['always', 'yes'] }}"
        # open but not in the catalogue (143, 110 ...), or the other way round
        __wrong_ports: >-
          {{ __verify_listeners.stdout_lines | select('search', '"dovecot"') | map('split') | map(attribute=3)
             | map('regex_replace', '^.*:', '') | map('int') | unique
             | symmetric_difference(['imaps', 'pop3s', 'sieve', 'lmtp', 'quota_status', 'proxied_imaps', 'proxied_pop3s', 'proxied_sieve', 'doveadm']
                          | map('extract', __ports) | list + [dovecot_metrics_port | int] | select | list) }}

    # The answer 250 comes from whoever holds the account's seat, after the message is in the mailbox.
    - name: Deliver through this node to the account's seat, refuse an unknown one
      ansible.builtin.command:
        argv:
          - python3
          - -c
          - |
            import socket, sys
            peer = socket.socket(socket.AF_UNIX)
            peer.settimeout(20)
            peer.connect("/run/dovecot/lmtp-postfix")
            answers = peer.makefile("r")
            answers.readline()
            for command in ("LHLO verify", "MAIL FROM:<>", f"RCPT TO:<{sys.argv[1]}>", "RCPT TO:<nobody@health.invalid>", "DATA",
                            "Subject: molecule verify\r\n\r\nverify\r\n."):
                peer.sendall(command.encode() + b"\r\n")
                line = answers.readline()
                while line[3] == "-":
                    line = answers.readline()
                print(line[:9].strip())
          - "{{ mail_accounts[0].address }}"
      register: __verify_delivery
      changed_when: true
      failed_when: >-
        __verify_delivery.stdout_lines[2] != '250 2.1.5' or __verify_delivery.stdout_lines[3] != '550 5.1.1'
        or __verify_delivery.stdout_lines[5] != '250 2.0.0'

    - name: Read Dovecot's warnings since then
      ansible.builtin.command:
        argv:
          - journalctl
          - --unit=dovecot
          - --no-pager
          - --quiet
          - --output=cat
          - --priority=warning
          - "--after-cursor={{ __verify_cursor.stdout | regex_replace('^-- cursor: ', '') }}"
      register: __verify_log
      changed_when: false
      failed_when: >-
        __verify_log.stdout_lines | reject('search', 'setrlimit\\(RLIMIT_NPROC') | reject('search', 'SIGHUP received')
        | list | length > 0

- name: Check that doveadm finds a mailbox wherever it is called
  hosts: mailservers
  gather_facts: false
  tasks:
    # A mailserver that asked its own disk would make an empty mailbox, with another id.
    - name: Ask for the inbox of somebody who works here, and of somebody who has left
      ansible.builtin.command: >-
        doveadm -f flow mailbox status -u {{ mail_accounts | selectattr('enabled', 'defined') | rejectattr('enabled') | map(attribute='address') | first
        if item == 'left' else mail_accounts[0].address }} guid INBOX
      loop: [works, left]
      register: __verify_inbox
      changed_when: false

    - name: Expect one answer for each
      ansible.builtin.assert:
        that: __verify_ids | unique | length == 1
        fail_msg: "The mailservers know several inboxes of one account: {{ __verify_ids }}"
      vars:
        __verify_ids: "{{ ansible_play_hosts | map('extract', hostvars, ['__verify_inbox', 'results', item, 'stdout']) | list }}"
      loop: [0, 1]
      run_once: true

- name: Check that a session is ended when it does not notice that its client is gone
  hosts: mailservers
  gather_facts: false
  vars:
    __verify_account: "{{ __verify_served.stdout_lines | first }}"
  tasks:
    # One each, for the sessions lock mailboxes.
    - name: Find accounts that this node serves
      ansible.builtin.script:
        cmd: served.sh {{ mail_accounts | map(attribute='address') | join(' ') }}
      register: __verify_served
      changed_when: false

    - name: Find the home of the first one
      ansible.builtin.command: doveadm user -f home {{ __verify_account }}
      register: __verify_served_home
      changed_when: false
      when: __verify_served.stdout_lines | length > 0

    - name: Create such a session and wait until it is ended
      ansible.builtin.script:
        cmd: orphan.py {{ __verify_account }} {{ __verify_served_home.stdout | trim }}/mail/mailboxes/INBOX/dbox-Mails
        executable: python3
      register: __verify_orphan
      changed_when: true

    - name: Find it in the log
      ansible.builtin.command:
        argv: [journalctl, --unit=ha-mail-orphans.service, --no-pager, --quiet, --output=cat, "--grep=IMAP process {{ __verify_orphan.stdout | trim }} ended"]
      changed_when: false

- name: Check that Dovecot returns to the node's own database
  hosts: mailservers
  gather_facts: false
  vars:
    __verify_abroad: [ss, --no-header, --tcp, --numeric, --processes, state, established, dport, "=", ":{{ dovecot_directory_port }}"]
    # In no cache, and denied (67) only by whoever has asked a database.
    __verify_lookup: [doveadm, user, nobody@health.invalid]
  tasks:
    - name: Ask who leads the database
      ansible.builtin.command: patronictl -c /etc/patroni/config.yml list --format json
      register: __verify_databases
      changed_when: false

    - name: Stop the database on nodes where it is a standby
      when: __verify_databases.stdout | from_json | selectattr('Role', 'equalto', 'Leader') | map(attribute='Member') | first != inventory_hostname
      throttle: 1
      block:
        - name: Stop the database
          ansible.builtin.systemd_service:
            name: patroni
            state: stopped

        - name: Look up an unknown account, which must still get a definite answer
          ansible.builtin.command:
            argv: "{{ __verify_lookup }}"
          register: __verify_found
          changed_when: false
          failed_when: __verify_found.rc != 67
          until: __verify_found.rc == 67
          retries: 5
          delay: 1

        - name: Check that another database answered
          ansible.builtin.command:
            argv: "{{ __verify_abroad }}"
          register: __verify_connections
          changed_when: false
          failed_when: "'\"auth\"' not in __verify_connections.stdout"
      always:
        - name: Start the database
          ansible.builtin.systemd_service:
            name: patroni
            state: started

        - name: Wait until it answers
          ansible.builtin.command: pg_isready --host={{ dovecot_directory_sockets[0] }} --port={{ dovecot_directory_port }}
          register: __verify_database
          changed_when: false
          until: __verify_database.rc == 0
          retries: 30
          delay: 1

    - name: Find auth's first process, which has connections and asks nothing over them
      ansible.builtin.command: pgrep --exact --full '/usr/lib/dovecot/auth( -o .*)?'
      register: __verify_first
      changed_when: false

    - name: Wait until no other process uses another database
      ansible.builtin.command:
        argv: "{{ __verify_abroad }}"
      register: __verify_connections
      changed_when: false
      until: >-
        __verify_connections.stdout_lines | reject('search', 'pid=(' ~ __verify_first.stdout_lines | join('|') ~ '),')
        | select('search', '"(auth|proxymap)"') | list | length == 0
      retries: 30
      delay: 1

    # One whose question was under way, or whose connection died with the database, is told to try again.
    - name: Look up an unknown account again, with a new connection
      ansible.builtin.command:
        argv: "{{ __verify_lookup }}"
      register: __verify_found
      changed_when: false
      failed_when: __verify_found.rc != 67
      until: __verify_found.rc == 67
      retries: 5
      delay: 1

# A new auth process is met by LMTP processes that were root when they met the old one, and are vmail now.
- name: Check that deliveries continue after the auth process was restarted
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Deliver a burst of mail, so that many LMTP processes are running
      ansible.builtin.script:
        cmd: deliver.py {{ mail_accounts[0].address }} burst
        executable: python3
      changed_when: true

    - name: Count them
      ansible.builtin.command: pgrep --count --exact lmtp
      register: __verify_lmtp
      changed_when: false

    - name: Kill auth
      ansible.builtin.command: pkill -KILL -x auth
      changed_when: true

    - name: Wait for the new one
      ansible.builtin.command: /usr/local/lib/ha-mail/dovecot-health-probe {{ dovecot_ports.health_dovecot }}
      register: __verify_auth
      changed_when: false
      until: __verify_auth.rc == 0
      retries: 10
      delay: 1

    # Each process, here and at the seat, defers one message when it finds its old connection broken.
    - name: Deliver again
      ansible.builtin.script:
        cmd: deliver.py {{ mail_accounts[0].address }} {{ __verify_counts | map('int') | sum }}
        executable: python3
      vars:
        __verify_counts: "{{ ansible_play_hosts | map('extract', hostvars, ['__verify_lmtp', 'stdout']) }}"
      changed_when: true

    - name: End the hold-down, so that no seat moves during the next play
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses failback
      register: __verify_failback
      changed_when: __verify_failback.stdout | length > 0

    # Postfix would wait a minute before it tries again, and what follows counts on the first try.
    - name: End the delivery processes that still look for the killed auth process
      ansible.builtin.command: pkill -x lmtp
      changed_when: true

- name: Check that a repeated delivery from Postfix arrives only once
  hosts: mailservers
  gather_facts: false
  vars:
    __verify_token: again {{ inventory_hostname }} {{ __verify_cursor.stdout | hash('sha1') }}
    __verify_mailbox: "{{ __verify_user.stdout | trim }}/mail/mailboxes"
    __verify_server: >-
      {{ ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__verify_served') | map(attribute='stdout')) | selectattr(1)
         | map('first') | first }}
  tasks:
    - name: Find who serves the account
      ansible.builtin.script:
        cmd: served.sh {{ mail_accounts[0].address }}
      register: __verify_served
      changed_when: false

    - name: Deliver while it is unknown whether the message was delivered before
      block:
        - name: Take away what is asked
          ansible.builtin.file:
            path: /usr/bin/doveadm
            mode: a-x

        - name: Take away the link to the replicator, which is asked first
          ansible.builtin.file:
            path: /run/dovecot/sieve-execute/replicator
            state: absent

        - name: Send a message, put its queue file back once it is delivered, and see it put off
          ansible.builtin.script:
            cmd: again.sh {{ mail_accounts[0].address }} '{{ __verify_token }}'
          register: __verify_repeated
          changed_when: true
      always:
        - name: Give it back
          ansible.builtin.file:
            path: /usr/bin/doveadm
            mode: a+x

        - name: Restore the link
          ansible.builtin.command:
            cmd: systemd-tmpfiles --create ha-mail-deliveries.conf
            creates: /run/dovecot/sieve-execute/replicator

    - name: Wait until all have it back
      ansible.builtin.command: test -x /usr/bin/doveadm
      delegate_to: "{{ item }}"
      loop: "{{ ansible_play_hosts_all }}"
      changed_when: false

    - name: Try again
      ansible.builtin.command: postqueue -i {{ __verify_repeated.stdout_lines | last }}
      changed_when: true

    - name: See it delivered, as far as Postfix knows
      ansible.builtin.command:
        argv: [journalctl, --quiet, --identifier=postfix/lmtp, --since=-1min, "--grep=^{{ __verify_repeated.stdout_lines | last }}:.*status=sent"]
      register: __verify_sent
      changed_when: false
      until: __verify_sent.stdout_lines | length == 2
      retries: 20
      delay: 1

    - name: Check that the message is in the mailbox once
      ansible.builtin.command:
        argv: [grep, --recursive, --files-with-matches, --include=u.*, "Subject: {{ __verify_token }}", "{{ __verify_mailbox }}"]
      register: __verify_copies
      changed_when: false
      failed_when: __verify_copies.stdout_lines | length != 1
      delegate_to: "{{ __verify_server }}"

    - name: Find no mark on it, for the copy that is there came first
      ansible.builtin.command:
        argv: [grep, --text, X-HA-Mail-Repeated, "{{ __verify_copies.stdout_lines[0] }}"]
      register: __verify_marks
      changed_when: false
      failed_when: __verify_marks.rc != 1
      delegate_to: "{{ __verify_server }}"

- name: Check that Dovecot reports health only while it can serve users
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Stop the auth process for a moment
      block:
        - name: Freeze the auth process
          ansible.builtin.command: pkill -STOP -x auth
          changed_when: true

        - name: Wait until the health service reports a reason instead of PONG
          ansible.builtin.command: /usr/local/lib/ha-mail/dovecot-health-probe {{ dovecot_ports.health_dovecot }}
          register: __verify_frozen
          changed_when: false
          failed_when: __verify_frozen.rc != 1 or 'no answer from the auth service' not in __verify_frozen.stdout
          until: __verify_frozen.rc == 1
          retries: 3
          delay: 1

        - name: Check the reason
          ansible.builtin.command:
            argv: [journalctl, --quiet, --unit=ha-mail-dovecot-health, --since=-20s, "--grep=of no use here: no answer from the auth service"]
          changed_when: false
      always:
        - name: Continue the auth process
          ansible.builtin.command: pkill -CONT -x auth
          changed_when: true

    - name: Wait for PONG again
      ansible.builtin.command: /usr/local/lib/ha-mail/dovecot-health-probe {{ dovecot_ports.health_dovecot }}
      register: __verify_thawed
      changed_when: false
      until: __verify_thawed.rc == 0
      retries: 10
      delay: 1

    - name: End the hold-down, so that no seat moves during the next plays
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses failback
      register: __verify_failback
      changed_when: __verify_failback.stdout | length > 0

- name: Check that a new password works at once, and the old one no longer
  hosts: mailservers
  gather_facts: false
  module_defaults:
    mail.ha.mail_account: &connection
      connection: {hosts: "{{ directory_hosts }}", port: "{{ directory_port }}", password: "{{ directory_writer_password }}"}
    mail.ha.mail_domain: *connection
  vars:
    __verify_login: [doveadm, auth, test, someone@password.test]
  tasks:
    - name: Work on an account of its own
      block:
        - name: Create its domain
          mail.ha.mail_domain:
            name: password.test
          run_once: true
          delegate_to: "{{ groups['databases'][0] }}"

        - name: Create it
          mail.ha.mail_account:
            address: someone@password.test
            password: first-password
          run_once: true
          delegate_to: "{{ groups['databases'][0] }}"

        - name: Log in on every mailserver, so that each remembers the password
          ansible.builtin.command:
            argv: "{{ __verify_login + ['first-password'] }}"
          register: __verify_first
          until: __verify_first.rc == 0 # the node's own database may be a moment behind
          retries: 5
          delay: 1
          changed_when: false

        - name: Change it
          mail.ha.mail_account:
            address: someone@password.test
            password: second-password
          run_once: true
          delegate_to: "{{ groups['databases'][0] }}"

        - name: Wait for as long as an answer of the directory is remembered
          ansible.builtin.pause:
            seconds: 2

        - name: Log in with the new one
          ansible.builtin.command:
            argv: "{{ __verify_login + ['second-password'] }}"
          changed_when: false

        - name: Log in with the old one
          ansible.builtin.command:
            argv: "{{ __verify_login + ['first-password'] }}"
          register: __verify_old
          changed_when: false
          failed_when: __verify_old.rc == 0
      always:
        - name: Remove the domain with its account
          mail.ha.mail_domain:
            name: password.test
            state: absent
            force: true
          run_once: true
          delegate_to: "{{ groups['databases'][0] }}"

- name: Check that nobody gets into a paused mailbox, and that it is removed when its time is over
  hosts: mailservers[0]
  gather_facts: false
  module_defaults:
    mail.ha.mail_account: &pausing
      connection: {hosts: "{{ directory_hosts }}", port: "{{ directory_port }}", password: "{{ directory_writer_password }}"}
    mail.ha.mail_pause: *pausing
  vars:
    __verify_account: verify-pause@{{ mail_domains[0].name }}
    __verify_about:
      address: "{{ __verify_account }}"
      mailbox: "{{ __verify_place }}"
      new_address: "{{ __verify_account }}"
      seat: "{{ mail_seats[0].name }}"
    __verify_place: "{{ __verify_home.stdout | trim | relpath(dovecot_mail_path) }}"
    __verify_holders: "{{ __seats[0].holders }}"
    __verify_writer: >-
      host={{ directory_hosts | join(',') }} port={{ directory_port }} user=mail_writer dbname=mail target_session_attrs=read-write sslmode=verify-full
      sslrootcert=/etc/ha-mail/tls/ca.crt
  tasks:
    - name: Use an account of its own
      block:
        - name: Create the account
          mail.ha.mail_account:
            address: "{{ __verify_account }}"
            password: nobody-logs-in
            seat: "{{ mail_seats[0].name }}"

        # Both reach the node that serves the seat, wherever that is after the faults above.
        - name: Give it a mailbox
          ansible.builtin.command: doveadm mailbox create -u {{ __verify_account }} Kept
          register: __verify_made
          until: __verify_made.rc == 0 or 'already exists' in __verify_made.stderr
          failed_when: __verify_made.rc != 0 and 'already exists' not in __verify_made.stderr
          retries: 10
          delay: 1
          changed_when: true

        - name: Deliver a message to it
          ansible.builtin.command:
            argv:
              - python3
              - -c
              - |
                import smtplib, sys
                with smtplib.LMTP("/run/dovecot/lmtp-postfix", timeout=20) as peer:
                    peer.sendmail("", sys.argv[1], "Subject: verify\r\n\r\nverify\r\n")
              - "{{ __verify_account }}"
          register: __verify_delivered
          until: __verify_delivered.rc == 0
          retries: 10
          delay: 1
          changed_when: true

        - name: Ask where it is
          ansible.builtin.command: doveadm user -f home {{ __verify_account }}
          register: __verify_home
          changed_when: false

        - name: Pause it
          mail.ha.mail_pause:
            name: verify
            accounts: ["{{ __verify_account }}"]

        - name: End its sessions, before and after a change
          ansible.builtin.command:
            argv: [/usr/local/lib/ha-mail/end-sessions, "{{ item }}"]
            stdin: "{{ {'store': dovecot_mail_path, 'seats': cluster_gate_seats, 'accounts': [__verify_about]} | to_json }}"
          loop: [before, after]
          changed_when: false

        # Not by doveadm, which has to copy it all the same where each mailbox lies on two mailservers.
        - name: Look into it, which has to fail for now only
          ansible.builtin.command: doveadm exec imap -u {{ __verify_account }}
          args:
            stdin: "a logout\r"
          register: __verify_paused
          changed_when: false
          failed_when: "'being changed' not in __verify_paused.stdout ~ __verify_paused.stderr"

        - name: End the pause
          mail.ha.mail_pause:
            name: verify
            state: absent

        - name: Look into it again
          ansible.builtin.command: doveadm mailbox list -u {{ __verify_account }}
          register: __verify_open
          until: "'Kept' in __verify_open.stdout"
          retries: 5
          delay: 1
          changed_when: false

        - name: Remove the account
          mail.ha.mail_account:
            address: "{{ __verify_account }}"
            state: absent

        # Wherever the leader of the directory is.
        - name: Remove what is due, on each mailserver, and look whether its mailbox is still there
          ansible.builtin.command:
            argv: [sh, -c, "systemctl start ha-mail-expired-mailboxes && test -d '{{ __verify_home.stdout | trim }}/mail'"]
          loop: "{{ __verify_holders }}"
          delegate_to: "{{ item }}"
          changed_when: true

        - name: Say that its time is over
          ansible.builtin.command:
            argv: [psql, -XAt, "--dbname={{ __verify_writer }}",
                   "--command=UPDATE mail.mailboxes SET kept_until = now() - interval '2 hours' WHERE name = '{{ __verify_place }}'"]
          environment:
            PGPASSWORD: "{{ directory_writer_password }}"
          changed_when: true

        - name: Remove what is due, and look again
          ansible.builtin.command:
            argv: [sh, -c, "systemctl start ha-mail-expired-mailboxes && test ! -e '{{ __verify_home.stdout | trim }}'"]
          loop: "{{ __verify_holders }}"
          delegate_to: "{{ item }}"
          changed_when: true
      always:
        - name: Remove what is left
          mail.ha.mail_account:
            address: "{{ __verify_account }}"
            state: absent

- name: Check that bad input is refused before anything changes
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Remember the configuration
      ansible.builtin.stat:
        path: /etc/dovecot/dovecot.conf
      register: __verify_before

    - name: Apply the role with a special use that does not exist
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: dovecot
          vars:
            dovecot_special_folders: [{name: Wishes, use: Wishes}]

        - name: Save that the role accepted it
          ansible.builtin.set_fact:
            __verify_accepted: true
      rescue:
        - name: Check the error message
          ansible.builtin.assert:
            that: "'value of use must be one of: Drafts, Sent, Junk, Trash, Archive, got: Wishes' in ansible_failed_result.argument_errors | join(' ')"
            fail_msg: "Refused for another reason: {{ ansible_failed_result }}"

    - name: Apply the role with a value that only Dovecot can judge
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: dovecot
          vars:
            dovecot_memory_limit: plenty

        - name: Save that the role accepted it
          ansible.builtin.set_fact:
            __verify_accepted: true
      rescue:
        - name: Check the error message
          ansible.builtin.assert:
            that:
              - "'failed to validate' in ansible_failed_result.msg"
              - "'default_vsz_limit' in ansible_failed_result.msg"
            fail_msg: "Refused for another reason: {{ ansible_failed_result }}"

    - name: Look at the configuration again
      ansible.builtin.stat:
        path: /etc/dovecot/dovecot.conf
      register: __verify_after

    - name: Check that nothing changed and that both were refused
      ansible.builtin.assert:
        that:
          - __verify_accepted is not defined
          - __verify_before.stat.checksum == __verify_after.stat.checksum
        fail_msg: A bad value reached /etc/dovecot/dovecot.conf.
