- name: Check that every address is held by its preferred host only
  hosts: loadbalancers:mailservers
  gather_facts: false
  tasks:
    # A host that was away gets its seats back when it has everything that came meanwhile.
    - name: Expect this host to hold the addresses for which it is preferred, and no others
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses status
      register: __verify_keepalived_status
      changed_when: false
      until: >-
        __verify_keepalived_status.rc == 0
        and __verify_keepalived_status.stdout | from_json | selectattr('state', 'equalto', 'MASTER') | map(attribute='name') | sort
        == keepalived_instances | selectattr('holders.0', 'equalto', inventory_hostname) | map(attribute='name') | sort
      retries: 60
      delay: 1

    - name: Check from another host who answers for each address
      mail.ha.vrrp_info:
        status: false
        arp: true
        addresses: "{{ (mail_service_vips + mail_seats) | map('ansible.utils.keep_keys', target=['name', 'address']) | list }}"
      delegate_to: "{{ groups['monitors'] | reject('in', ansible_play_hosts_all) | first }}"
      when: inventory_hostname == groups['loadbalancers'][0]
      register: __verify_keepalived_seen
      failed_when: __verify_keepalived_seen is failed or __verify_keepalived_seen.neighbours | map(attribute='macs') | map('length') | unique != [1]

- name: Check that processes with time limits have priority on a busy machine
  hosts: mailservers
  gather_facts: false
  vars:
    __verify_keepalived_first: {keepalived: -18, ha-mail-vrrp-checker: -18, ha-mail-dovecot-health: -18, mail-store-health: -18,
                                etcd: -10, dovecot: -5, postfix: -5, patroni: -5}
  tasks:
    - name: Read the priority of each process and whether the kernel uses it
      ansible.builtin.shell: |
        set -e
        [ ! -e /proc/sys/kernel/sched_autogroup_enabled ] || grep -qx 0 /proc/sys/kernel/sched_autogroup_enabled
        ps -o ni= -p "$(systemctl show --property MainPID --value {{ item.key }})"
      loop: "{{ __verify_keepalived_first | dict2items }}"
      changed_when: false
      register: __verify_keepalived_nice
      failed_when: __verify_keepalived_nice.rc != 0 or __verify_keepalived_nice.stdout | int != item.value

- name: Check that keepalived comes before everything else, and its checks do not become real-time programs
  hosts: loadbalancers:mailservers
  gather_facts: false
  tasks:
    # A container has to be given real-time priority; the shares of a lab's nodes take it away (lab/vars.yml).
    - name: Read how keepalived and what it starts are scheduled
      ansible.builtin.shell: |
        set -euo pipefail
        systemd-run --quiet --wait --collect chrt --rr 10 true && echo allowed || echo refused
        speaker=$(pgrep --parent "$(systemctl show --property MainPID --value keepalived)")
        ps -o class=,rtprio= -p "$speaker"
        # Scripts are too rare and short to be seen. They inherit the same class and nice value as this process.
        ps -o class=,nice= -p "$(pgrep --parent "$speaker" vrrp-notify)"
      args:
        executable: /bin/bash
      register: __verify_keepalived_classes
      changed_when: false
      failed_when: >-
        __verify_keepalived_classes.stdout_lines | map('split') | map('join', ' ')
        not in [['allowed', 'RR 10', 'TS -18'], ['refused', 'TS -', 'TS -18']]

- name: Check that addresses stay where they are while a node has much to do, and when it stands still for a moment
  hosts: loadbalancers:mailservers
  gather_facts: false
  tasks:
    - name: Note who has been what since when
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses status
      register: __verify_keepalived_calm
      changed_when: false

    - name: Keep four programs busy on each node for twenty seconds, and stop keepalived for 0.7 s in the midst of it
      ansible.builtin.shell: |
        set -euo pipefail
        for _ in 1 2 3 4; do timeout 20 sh -c 'while :; do :; done' & done
        sleep {{ 4 + 2 * ansible_play_hosts.index(inventory_hostname) }}
        speaker=$(pgrep --parent "$(systemctl show --property MainPID --value keepalived)")
        kill -STOP "$speaker"; sleep 0.7; kill -CONT "$speaker"
        wait
      args:
        executable: /bin/bash
      changed_when: false

    - name: Expect the same states since the same times
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses status
      register: __verify_keepalived_after
      changed_when: false
      failed_when: >-
        __verify_keepalived_after.stdout | from_json | map('ansible.utils.keep_keys', target=['name', 'state', 'since']) | list
        != __verify_keepalived_calm.stdout | from_json | map('ansible.utils.keep_keys', target=['name', 'state', 'since']) | list

- name: Check that a balancer loses its VIP without HAProxy and gets it back
  hosts: "{{ groups['loadbalancers'][0] }}"
  gather_facts: false
  tasks:
    - name: Stop HAProxy
      block:
        - name: Stop HAProxy on this balancer
          ansible.builtin.systemd_service:
            name: haproxy.service
            state: stopped

        - name: Expect the other balancer to hold both
          ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses status
          delegate_to: "{{ groups['loadbalancers'][1] }}"
          register: __verify_keepalived_other
          changed_when: false
          until: __verify_keepalived_other.stdout | from_json | map(attribute='state') | unique == ['MASTER']
          retries: 20
          delay: 1
      always:
        - name: Start HAProxy again
          ansible.builtin.systemd_service:
            name: haproxy.service
            state: started

        - name: End the hold-down, and expect the VIP back
          ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses failback
          changed_when: true

- name: Check that seats move to all others in maintenance, and that a killed keepalived leaves no address behind
  hosts: "{{ groups['mailservers'][-1] }}"
  gather_facts: false
  vars:
    __verify_keepalived_moving: "{{ keepalived_instances | selectattr('holders.0', 'equalto', inventory_hostname) | first }}"
    __verify_keepalived_seat: "{{ __verify_keepalived_moving.address }}"
  tasks:
    - name: Enter maintenance
      block:
        - name: Open an idle IMAP session and an idle delivery at one of its seats from the mailserver that gets it next
          ansible.builtin.command:
            argv:
              - python3
              - -c
              - |
                import socket, time
                opened = [socket.create_connection(("{{ __verify_keepalived_seat }}", port)) for port in ({{ dovecot_ports.imaps }}, {{ dovecot_ports.lmtp }})]
                time.sleep(45)
          delegate_to: "{{ __verify_keepalived_moving.holders[1] }}"
          async: 60
          poll: 0
          changed_when: false

        - name: Expect both to be there
          ansible.builtin.command: ss --no-header --tcp --numeric --processes src {{ __verify_keepalived_seat }}
          register: __verify_keepalived_session
          changed_when: false
          until: __verify_keepalived_session.stdout is search('"imap-login"') and __verify_keepalived_session.stdout is search('"lmtp"')
          retries: 20
          delay: 1

        - name: Put the mailserver into maintenance
          ansible.builtin.command: /usr/local/lib/ha-mail/maintenance enter drain
          changed_when: true

        - name: Expect all seats elsewhere, and every survivor to have got some
          ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses status
          delegate_to: "{{ item }}"
          loop: "{{ groups['mailservers'] }}"
          register: __verify_keepalived_seats
          changed_when: false
          # Its own seats, and those of the host in maintenance that come to it next.
          until: >-
            __verify_keepalived_seats.stdout | from_json | selectattr('state', 'equalto', 'MASTER') | length
            == (0 if item == inventory_hostname else
                keepalived_instances | selectattr('holders.0', 'equalto', item) | length
                + keepalived_instances | selectattr('holders.0', 'equalto', inventory_hostname)
                  | selectattr('holders.1', 'equalto', item) | length)
          retries: 20
          delay: 1

        - name: Expect its ends of the connections to be gone with the seat
          ansible.builtin.command: ss --no-header --tcp --numeric src {{ __verify_keepalived_seat }}
          register: __verify_keepalived_left
          changed_when: false
          failed_when: __verify_keepalived_left.stdout is search('ESTAB')

        - name: Expect the other ends to be gone at once on the node that has the seat now, too
          ansible.builtin.command: >-
            ss --no-header --tcp --numeric --processes state established
            dst {{ __verify_keepalived_seat }} dport = :{{ item }}
          delegate_to: "{{ __verify_keepalived_moving.holders[1] }}"
          loop: ["{{ dovecot_ports.imaps }}", "{{ dovecot_ports.lmtp }}"]
          register: __verify_keepalived_ends
          changed_when: false
          # Only the two from above: Dovecot opens new ones for the probers.
          failed_when: __verify_keepalived_ends.rc != 0 or __verify_keepalived_ends.stdout is search('"python3"')
      always:
        - name: End the maintenance
          ansible.builtin.command: /usr/local/lib/ha-mail/maintenance exit
          changed_when: true

    - name: Kill keepalived
      ansible.builtin.command: systemctl kill --signal=KILL --kill-whom=all keepalived.service
      changed_when: true

    - name: End the hold-down that follows if the seats have moved meanwhile
      ansible.builtin.shell: sleep 2 && /usr/local/lib/ha-mail/vrrp-addresses failback
      changed_when: true

    - name: Expect it back, with its seats
      ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses status
      register: __verify_keepalived_restarted
      changed_when: false
      until: __verify_keepalived_restarted.rc == 0 and 'MASTER' in __verify_keepalived_restarted.stdout
      retries: 30
      delay: 1

    - name: Expect the kill and the return in the journal, with times
      ansible.builtin.command: journalctl -t vrrp-notify --since=-60s -o cat --no-pager
      register: __verify_keepalived_journal
      changed_when: false
      failed_when: __verify_keepalived_journal.stdout is not search('seat\d+ MASTER priority \d+ at \d+\.\d{6}')

- name: Check that bad input is refused
  hosts: loadbalancers
  gather_facts: true
  tasks:
    - name: Read the configuration
      ansible.builtin.stat:
        path: /etc/keepalived/keepalived.conf
      register: __verify_keepalived_before

    - name: Apply the role with an address that this host does not have
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: keepalived
          vars:
            keepalived_address: 192.0.2.99
      rescue:
        - name: Note the error
          ansible.builtin.set_fact:
            __verify_keepalived_error: "{{ ansible_failed_result }}"

    - name: Read the configuration again
      ansible.builtin.stat:
        path: /etc/keepalived/keepalived.conf
      register: __verify_keepalived_after

    - name: Expect the message, and no change
      ansible.builtin.assert:
        that:
          - __verify_keepalived_error is defined
          - __verify_keepalived_error.msg is match('keepalived_address is 192.0.2.99, but ' ~ inventory_hostname ~ ' has no interface with that address')
          - __verify_keepalived_after.stat.checksum == __verify_keepalived_before.stat.checksum
