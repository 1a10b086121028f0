# In a lab with accounts.
- name: Only mailservers get at the mail of others
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Try it from a loadbalancer
      ansible.builtin.command:
        argv: [timeout, "2", bash, -c, "exec 3<>/dev/tcp/{{ mail_address }}/{{ mail_ports.replicator_copies }}"]
      register: __verify_reached
      changed_when: false
      failed_when: __verify_reached.rc == 0
      delegate_to: "{{ groups['loadbalancers'] | first }}"

    - name: Try it from a mailserver, without its certificate
      ansible.builtin.shell:
        cmd: >-
          set -o pipefail; (echo; sleep 1)
          | timeout 5 openssl s_client -quiet -connect {{ mail_address }}:{{ mail_ports.replicator_copies }} 2>&1
        executable: /bin/bash
      register: __verify_answer
      changed_when: false
      failed_when: __verify_answer.stdout is not search('certificate required')
      delegate_to: "{{ groups['mailservers'][1] }}"

- name: What a user does on one mailserver is on the other one a moment later
  hosts: mailservers
  gather_facts: false
  vars:
    __verify_user: anna@alpha.test
    __verify_seat: "{{ __seats | selectattr('name', 'equalto', __verify_found.stdout | regex_search('seat[0-9]+')) | first }}"
    __verify_first: "{{ __verify_seat.holders[0] }}"
    __verify_second: "{{ __verify_seat.holders[1] }}"
  tasks:
    - name: Find who has the mailbox
      ansible.builtin.command: /usr/local/lib/ha-mail/replicator status {{ __verify_user }}
      register: __verify_found
      changed_when: false

    # Only the primary admits sessions, and after an earlier fault the seat may still be on its way back.
    - name: Wait until the preferred holder is the primary, with a replica that is in sync
      ansible.builtin.command: /usr/local/lib/ha-mail/replicator status --json
      register: __verify_status
      changed_when: false
      until:
        - __verify_status.rc == 0
        - (__verify_status.stdout | from_json).seats[__verify_seat.name].role == 'primary'
        - not (__verify_status.stdout | from_json).seats[__verify_seat.name].degraded
      retries: 90
      delay: 1
      when: inventory_hostname == __verify_first

    - name: Set a filter, make a folder, and mark a message
      ansible.builtin.shell:
        cmd: |
          set -e -o pipefail
          printf 'keep;\n' | doveadm sieve put -u {{ __verify_user }} -a made-by-a-test
          printf 'Subject: for the test\n\ntext\n' | /usr/lib/dovecot/dovecot-lda -d {{ __verify_user }} -m INBOX
          printf 'a create made-by-a-test\r\nb select INBOX\r\nc store * +flags ($TestMark)\r\nd logout\r\n' | doveadm exec imap -u {{ __verify_user }}
        executable: /bin/bash
      changed_when: true
      when: inventory_hostname == __verify_first

    - name: Look for them on the other one
      ansible.builtin.shell: |
        look="doveadm -o doveadm_port=0"
        $look sieve list -u {{ __verify_user }} && $look mailbox list -u {{ __verify_user }} &&
        $look fetch -u {{ __verify_user }} flags mailbox INBOX keyword '$TestMark'
      register: __verify_there
      changed_when: false
      until:
        - __verify_there.stdout is search('made-by-a-test ACTIVE')
        - __verify_there.stdout is search('(?m)^made-by-a-test$')
        - "'TestMark' in __verify_there.stdout"
      retries: 10
      delay: 1
      when: inventory_hostname == __verify_second

    - name: Tidy up
      ansible.builtin.shell: |
        doveadm sieve delete -u {{ __verify_user }} -a made-by-a-test
        doveadm mailbox delete -u {{ __verify_user }} made-by-a-test
        doveadm expunge -u {{ __verify_user }} mailbox INBOX keyword '$TestMark'
      changed_when: true
      when: inventory_hostname == __verify_first

    - name: The state is there for Prometheus
      ansible.builtin.uri:
        url: http://127.0.0.1:{{ mail_ports.replicator }}/metrics
        return_content: true
      register: __verify_metrics
      failed_when: __verify_metrics.content is not search('ha_mail_replicator_peer_there.* 1.0')

- name: Dovecot's packages serve only after they have passed the canary
  hosts: mailservers[0]
  gather_facts: false
  vars:
    __verify_canary: /usr/local/lib/ha-mail/dovecot-canary
    __verify_record: /var/lib/ha-mail-dovecot-canary/record.json
    __verify_probe: /usr/local/lib/ha-mail/dovecot-health-probe {{ mail_ports.health_dovecot }}
  tasks:
    - name: It passes beside the running Dovecot, and leaves nothing in the store
      ansible.builtin.shell: "{{ __verify_canary }} again && test ! -e {{ dovecot_mail_path }}/canary.invalid"
      changed_when: false

    - name: Try packages with which the push driver is not loaded
      block:
        - name: Unload the driver, and make the packages look new
          ansible.builtin.shell: |
            set -e
            cp -p /etc/dovecot/replicator.conf /root/replicator.conf.before-canary
            sed -i '/^  push_notification.* = yes$/s/yes/no/' /etc/dovecot/replicator.conf
            sed -i 's/"dovecot-core": "/&0/' {{ __verify_record }}
          changed_when: true

        - name: Dovecot does not start
          ansible.builtin.systemd_service: {name: dovecot, state: restarted}
          register: __verify_start
          failed_when: __verify_start.msg | default('') is not search('Unable to (re)?start')

        - name: The health check says why
          ansible.builtin.command: "{{ __verify_probe }}"
          register: __verify_health
          changed_when: false
          failed_when: "'failed the replication canary: the hook reported no delivery' not in __verify_health.stdout"
      always:
        - name: Load the driver again
          ansible.builtin.command: mv /root/replicator.conf.before-canary /etc/dovecot/replicator.conf
          changed_when: true

    - name: Dovecot passes and starts without help
      ansible.builtin.command: "{{ __verify_probe }}"
      register: __verify_health
      changed_when: false
      until: __verify_health.rc == 0
      retries: 60
      delay: 1

    - name: End the hold-down
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses failback
      register: __verify_failback
      changed_when: __verify_failback.stdout | length > 0

    - name: Wait until the node is fully redundant again
      ansible.builtin.command: /usr/local/lib/ha-mail/replicator wait 180
      changed_when: false
