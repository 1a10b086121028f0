- name: Write a file on one node
  hosts: mail1
  gather_facts: false
  tasks:
    - name: Write a file to the store
      ansible.builtin.copy:
        content: "written on mail1\n"
        dest: "/srv/mail/.verify"
        owner: vmail
        group: vmail
        mode: '0600'

- name: Check that the others can read it and that the daemons use their settings
  hosts: mail2:mail3
  gather_facts: false
  tasks:
    - name: Read the file
      ansible.builtin.slurp:
        src: /srv/mail/.verify
      register: __verify_store_file

    - name: Ask the volume
      mail.ha.gluster_volume_info:
        name: mail
        address: "{{ mail_address }}"
        members: &members "{{ groups['mailservers'] | map('extract', hostvars, 'mail_address') | list }}"
        brick_members: *members
        brick_path: /var/lib/ha-mail/brick
      register: __verify_store_volume

    - name: Ask where the daemons listen
      ansible.builtin.command: ss -Htln
      changed_when: false
      register: __verify_store_listeners

    - name: Probe as the owner of the mailboxes
      ansible.builtin.command: setpriv --reuid=5000 --regid=5000 --clear-groups /usr/local/lib/ha-mail/mail-store-probe
      changed_when: false

    - name: Look at what mail-store-disk has written
      ansible.builtin.stat:
        path: /var/lib/ha-mail/brick/.glusterfs/ha-mail-disk
      register: __verify_store_disk

    - name: Ask the node's agent whether the balancers may send sessions
      ansible.builtin.uri:
        url: "http://{{ mail_address }}:{{ mail_ports.node_agent }}/status"
      register: __verify_store_agent

    - name: Compare
      ansible.builtin.assert:
        that:
          # Twice a second: its disk works, and somebody looks.
          - now().timestamp() - __verify_store_disk.stat.mtime < 10
          - __verify_store_agent.json.services.postfix == 'ready up'
          - __verify_store_file.content | b64decode == "written on mail1\n"
          - __verify_store_volume.problems == []
          - __verify_store_volume.options['network.ping-timeout'] == '3'
          - __verify_store_volume.options['cluster.favorite-child-policy'] == 'majority'
          - __verify_store_volume.options['auth.allow'] == groups['mailservers'] | map('extract', hostvars, 'mail_address') | join(',')
          - (mail_address ~ ':24007') in __verify_store_listeners.stdout
          - "'0.0.0.0:24007' not in __verify_store_listeners.stdout and '*:24007' not in __verify_store_listeners.stdout"
          - __verify_store_listeners.stdout is not search('(0\.0\.0\.0|\*|\[::\]):49[12]')

- name: Check that the store has priority on a busy machine
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Read the priority of each process
      ansible.builtin.shell: ps -o ni= -p "$(systemctl show --property MainPID --value {{ item }})"
      loop: [mail-store, glusterd]
      changed_when: false
      register: __verify_store_nice
      failed_when: __verify_store_nice.stdout | int != -5

- name: Check that a node reports a missing store and gets it back
  hosts: mail3
  gather_facts: false
  vars:
    # As keepalived does.
    __verify_store_ask: [bash, -c, "exec 3<>/dev/tcp/127.0.0.1/{{ mail_store_health_port }} && echo PING >&3 && cat <&3"]
  tasks:
    - name: Shorten the times of the automatic client restart
      ansible.builtin.include_role:
        name: mail_store
      vars:
        mail_store_remedy_after: 12

    - name: Unmount
      ansible.builtin.systemd_service:
        name: mail-store.service
        state: stopped

    - name: Run the probe on the directory without the mount
      ansible.builtin.command: /usr/local/lib/ha-mail/mail-store-probe
      changed_when: false
      register: __verify_store_bare
      failed_when: "__verify_store_bare.rc != 1 or 'is not a mount point' not in __verify_store_bare.stdout"

    - name: Run the check of keepalived
      ansible.builtin.command:
        argv: "{{ __verify_store_ask }}"
      changed_when: false
      register: __verify_store_asked
      failed_when: "'is not a mount point' not in __verify_store_asked.stdout"

    - name: Try to write into the directory without the mount
      ansible.builtin.command: touch /srv/mail/stray
      changed_when: false
      register: __verify_store_stray
      failed_when: __verify_store_stray.rc == 0

    - name: Mount again
      ansible.builtin.systemd_service:
        name: mail-store.service
        state: started

    - name: Kill the client
      ansible.builtin.command: systemctl kill --signal=KILL mail-store.service
      changed_when: true

    - name: Wait until it is back by itself
      ansible.builtin.command: /usr/local/lib/ha-mail/mail-store-probe
      changed_when: false
      register: __verify_store_back
      until: __verify_store_back.rc == 0
      retries: 30
      delay: 1

    - name: Freeze the client, as if it had lost all bricks
      ansible.builtin.command: systemctl kill --signal=STOP mail-store.service
      changed_when: true

    - name: See that nothing can be written
      ansible.builtin.command: /usr/local/lib/ha-mail/mail-store-probe
      changed_when: false
      register: __verify_store_hangs
      failed_when: __verify_store_hangs.rc != 1

    - name: Check that the health service reports it in time
      ansible.builtin.command:
        argv: "{{ ['timeout', '12'] + __verify_store_ask }}"
      changed_when: false
      register: __verify_store_told
      failed_when: __verify_store_told.rc != 0 or __verify_store_told.stdout is not search('no answer from|still hangs')

    - name: Wait for a new client
      ansible.builtin.command: /usr/local/lib/ha-mail/mail-store-probe
      changed_when: false
      register: __verify_store_anew
      until: __verify_store_anew.rc == 0
      retries: 20
      delay: 2

    - name: Check that the health service reports the store as working again
      ansible.builtin.command:
        argv: "{{ __verify_store_ask }}"
      changed_when: false
      register: __verify_store_good
      failed_when: __verify_store_good.stdout != 'PONG'

    - name: Stop it on purpose
      ansible.builtin.systemd_service:
        name: mail-store.service
        state: stopped

    - name: Wait longer than the remedy does
      ansible.builtin.wait_for:
        timeout: 15

    - name: Check that it was not started again
      ansible.builtin.service_facts:
      register: __verify_store_services
      failed_when: __verify_store_services.ansible_facts.services['mail-store.service'].state == 'running'

    - name: Start it again
      ansible.builtin.systemd_service:
        name: mail-store.service
        state: started

    - name: Pretend that the disk of this copy hangs
      ansible.builtin.copy:
        content: "the disk hangs, says a test\n"
        dest: /run/mail-store-disk-hung
        mode: '0644'

    - name: Check that the seats have to go
      ansible.builtin.command:
        argv: "{{ __verify_store_ask }}"
      changed_when: false
      register: __verify_store_seats
      failed_when: __verify_store_seats.stdout != 'the disk hangs, says a test'

    - name: Wait until the balancers are told
      ansible.builtin.uri:
        url: "http://{{ mail_address }}:{{ mail_ports.node_agent }}/status"
      register: __verify_store_told_balancers
      until: "'down #the disk hangs' in __verify_store_told_balancers.json.services.postfix"
      retries: 10
      delay: 1

    # It reads at its start that the copy is away.
    - name: Start the service anew, which finds that the disk works
      ansible.builtin.systemd_service:
        name: mail-store-disk.service
        state: restarted

    - name: Wait until the copy is back by itself
      ansible.builtin.command:
        argv: "{{ __verify_store_ask }}"
      changed_when: false
      register: __verify_store_seats
      until: __verify_store_seats.stdout == 'PONG'
      retries: 30
      delay: 1

    # As a full disk leaves it: empty, and without the second name below .glusterfs.
    - name: Leave an unfinished file on this copy
      ansible.builtin.file:
        path: /var/lib/ha-mail/brick/unfinished
        state: touch
        mode: '0600'

    # A file of the last five seconds may be one that is just being made.
    - name: Make the file older
      ansible.builtin.wait_for:
        timeout: 6

    - name: Start the search for such files, as after a failure in the brick's log
      ansible.builtin.systemd_service:
        name: mail-store-remedy.service
        state: restarted

    - name: Wait until it is gone
      ansible.builtin.stat:
        path: /var/lib/ha-mail/brick/unfinished
      register: __verify_store_unfinished
      until: not __verify_store_unfinished.stat.exists
      retries: 30
      delay: 1

    - name: Remove the file
      ansible.builtin.file:
        path: /srv/mail/.verify
        state: absent

    - name: Restore the settings of the automatic client restart
      ansible.builtin.include_role:
        name: mail_store

    - name: End the hold-down, so that no seat moves during the next play
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses failback
      register: __verify_failback
      changed_when: __verify_failback.stdout | length > 0

# Where each mailbox lies on two mailservers, the other copy mends it.
- name: Check that a mailbox with a damaged log is repaired without loss
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Damage the log on the node that serves the account, and wait until it is repaired
      ansible.builtin.script:
        cmd: garbage.py {{ mail_accounts[0].address }}
        executable: /usr/bin/python3
      register: __verify_mended
      changed_when: true

    - name: Check that exactly one node served the account
      ansible.builtin.assert:
        that: ansible_play_hosts | map('extract', hostvars, '__verify_mended') | map(attribute='stdout') | select('search', 'open again') | length == 1
        quiet: true
      run_once: true

- name: Check that a lost copy is made anew, and that one with a gap does not count as whole
  hosts: mail3
  gather_facts: false
  vars:
    # Names and contents, as they are on the disk of a node.
    __verify_store_list: [sh, -c, "cd /var/lib/ha-mail/brick/verify-copy && find . -type f -exec sha256sum {} + | sort -k 2"]
  tasks:
    - name: Lose the copy of this node
      block:
        # Older than a minute, as younger files are not compared.
        - name: Write mail on another node
          ansible.builtin.command:
            argv:
              - sh
              - -ec
              - |
                for user in 1 2 3 4 5; do
                    mkdir -p /srv/mail/verify-copy/$user/mailboxes/INBOX/dbox-Mails
                    for mail in $(seq 20); do
                        seq $((user * mail * 100)) >/srv/mail/verify-copy/$user/mailboxes/INBOX/dbox-Mails/u.$mail
                    done
                done
                find /srv/mail/verify-copy -exec touch -d '1 hour ago' {} +
          delegate_to: mail1
          changed_when: true

        - name: List it there
          ansible.builtin.command:
            argv: "{{ __verify_store_list }}"
          delegate_to: mail1
          changed_when: false
          register: __verify_store_written
          failed_when: __verify_store_written.stdout_lines | length != 100

        - name: Stop this node's copy
          ansible.builtin.command: pkill -KILL -f "glusterfsd .*--brick-name /var/lib/ha-mail/brick "
          changed_when: true

        - name: Remove all of it
          ansible.builtin.file:
            path: /var/lib/ha-mail/brick
            state: absent

        - name: Apply the role as always
          block:
            - name: Apply it
              ansible.builtin.include_role:
                name: mail_store
            - name: Save that the role took the empty copy
              ansible.builtin.set_fact:
                __verify_store_taken: true
          rescue:
            - name: Check the error message
              ansible.builtin.assert:
                that: "'does not carry the mark of volume' in ansible_failed_result.msg"

        - name: Have the copy made anew, and wait until it is whole
          ansible.builtin.include_role:
            name: mail_store
          vars:
            mail_store_renew_copy: true

        - name: List what is on this node's disk
          ansible.builtin.command:
            argv: "{{ __verify_store_list }}"
          changed_when: false
          register: __verify_store_renewed

        - name: Compare with what was written
          ansible.builtin.assert:
            that:
              - __verify_store_taken is not defined
              - __verify_store_renewed.stdout == __verify_store_written.stdout

        # GlusterFS does not notice, and counts nothing that would have to be healed.
        - name: Remove two files behind GlusterFS's back
          ansible.builtin.file:
            path: /var/lib/ha-mail/brick/verify-copy/{{ item }}
            state: absent
          loop: [2/mailboxes/INBOX/dbox-Mails/u.7, 4/mailboxes/INBOX/dbox-Mails/u.9]

        - name: Compare the copies, which brings them back
          ansible.builtin.include_role:
            name: mail_store
            tasks_from: compare

        - name: List what is on this node's disk now
          ansible.builtin.command:
            argv: "{{ __verify_store_list }}"
          changed_when: false
          register: __verify_store_mended
          failed_when: __verify_store_mended.stdout != __verify_store_written.stdout

        - name: Take two samples for the health check
          ansible.builtin.systemd_service:
            name: mail-store-sample.service
            state: started
          loop: [1, 2]

        - name: Read them as the health check does
          mail.ha.mail_store_info:
            engine: glusterfs
            volume:
              name: mail
              address: "{{ mail_address }}"
              members: "{{ groups['mailservers'] | map('extract', hostvars, 'mail_address') | list }}"
              brick_members: "{{ groups['mailservers'] | map('extract', hostvars, 'mail_address') | list }}"
              brick_path: /var/lib/ha-mail/brick
          register: __verify_store_sample
          failed_when: __verify_store_sample.sample.files | length < 100

      rescue:
        - name: Leave a whole store behind
          ansible.builtin.include_role:
            name: mail_store
          vars:
            mail_store_renew_copy: true
            mail_store_renew_anyway: true

        - name: Fail all the same
          ansible.builtin.fail:
            msg: "{{ ansible_failed_task.name }}: {{ ansible_failed_result.msg | default(ansible_failed_result) }}"

      always:
        - name: Remove the mail of this test
          ansible.builtin.file:
            path: /srv/mail/verify-copy
            state: absent

- name: Check that two members are refused and nothing changes
  hosts: mail1
  gather_facts: false
  tasks:
    - name: Apply the role
      block:
        - name: Apply with two members
          ansible.builtin.include_role:
            name: mail_store
          vars:
            mail_store_members:
              - {name: mail1, address: "{{ mail_address }}", fqdn: mail1.example}
              - {name: mail2, address: 192.0.2.2, fqdn: mail2.example}
            mail_store_uid: 5999
        - name: Save that the role accepted it
          ansible.builtin.set_fact:
            __verify_store_accepted: true
      rescue:
        - name: Check the error message
          ansible.builtin.assert:
            that: "'needs at least 3 mailservers' in ansible_failed_result.msg"

    - name: Read the owner of the mailboxes
      ansible.builtin.getent:
        database: passwd
        key: vmail

    - name: Compare
      ansible.builtin.assert:
        that:
          - __verify_store_accepted is not defined
          - ansible_facts.getent_passwd.vmail[1] == '5000'

- name: Check that the engine mounted accepts shared file systems only
  hosts: ops1
  gather_facts: false
  vars:
    mail_store_engine: mounted
    mail_store_path: /srv/verify
    mail_store_members: [{name: ops1, address: "{{ mail_address }}", fqdn: ops1.example}]
  tasks:
    - name: Mount a local file system
      ansible.builtin.command: "{{ item }}"
      changed_when: true
      loop:
        - mkdir -p /srv/verify
        - mount -t tmpfs -o size=1m,uid=5000,gid=5000,mode=0750 verify /srv/verify

    - name: Try to use it as the store
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: mail_store
        - name: Save that the role accepted it
          ansible.builtin.set_fact:
            __verify_store_mounted: true
      rescue:
        - name: Check the error message
          ansible.builtin.assert:
            that: "'mounted with type tmpfs, expected one of: nfs' in ansible_failed_result.msg"

    - name: Use it with mail_store_allow_local
      ansible.builtin.include_role:
        name: mail_store
      vars:
        mail_store_allow_local: true
        mail_store_mounted_source: verify

    - name: Expect another one there
      mail.ha.mail_store_info:
        engine: mounted
        path: /srv/verify
        source: other
      register: __verify_store_other
      failed_when: "__verify_store_other.problems | select('match', '/srv/verify is mounted from verify [(]tmpfs[)], expected other[.]') | length != 1"

    - name: Unmount
      ansible.builtin.command: umount /srv/verify
      changed_when: true

    - name: Probe the directory that is left
      ansible.builtin.command: /usr/local/lib/ha-mail/mail-store-probe
      changed_when: false
      register: __verify_store_left
      failed_when: "__verify_store_left.rc != 1 or 'is not a mount point' not in __verify_store_left.stdout"

    - name: Stop the health service
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: stopped
        enabled: false
      loop: [mail-store-health.socket, mail-store-health.service]

    - name: Remove the files of this test
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - /srv/verify
        - /usr/local/lib/ha-mail/mail-store-probe
        - /etc/systemd/system/dovecot.service.d/mail-store.conf
        - /etc/systemd/system/mail-store-health.service
        - /etc/systemd/system/mail-store-health.socket
        - /var/lib/ha-mail-deploy/mail_store.json

    - name: Compare
      ansible.builtin.assert:
        that: __verify_store_mounted is not defined
