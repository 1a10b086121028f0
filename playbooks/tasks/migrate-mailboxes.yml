# One turn of migrate-store.yml: some mailboxes, on all mailservers at the same time.
- name: Confirm the cluster lock
  ansible.builtin.import_tasks: lock.yml

- name: Copy messages while people work
  ansible.builtin.command:
    argv: [/usr/local/lib/ha-mail/migrate-mailboxes, copy, "{{ __migrate_goal }}"]
    stdin: "{{ __migrate_names }}"
  changed_when: true

# Only the primary's copy goes back. After a failover it may still lack what the former primary or the journal has.
- &complete
  name: Wait until the primaries have all mail
  when: __migrate_back
  block:
    - name: Wait until all seats are in sync
      ansible.builtin.command: /usr/local/lib/ha-mail/replicator wait 30
      changed_when: false

    - name: Ask the queue journal for open replays
      ansible.builtin.command: /usr/local/lib/ha-mail/queue-journal status --json
      register: __migrate_journal
      changed_when: false
      failed_when: __migrate_journal.stdout is not match('{')
      when: __queue_copied

    - name: Check that no replay is open
      ansible.builtin.assert:
        that: (__migrate_journal.stdout | from_json).requests | length == 0
        fail_msg: >-
          The queue journal is still replaying mail after a failover, expected no open request. These mailboxes stay where they are.
          Run this again when "/usr/local/lib/ha-mail/queue-journal status" shows none.
        quiet: true
      when: __queue_copied

- name: Move the mailboxes while no client has them open
  block:
    # With run_once or any_errors_fatal, an unreachable monitor would end the play despite ignore_unreachable.
    - name: Tell the probers that their accounts will be paused
      ansible.builtin.command: runuser -u ha-mail-prober -- /usr/local/lib/ha-mail/prober pause
      delegate_to: "{{ item }}"
      loop: "{{ __migrate_probers }}"
      when: inventory_hostname == ansible_play_hosts[0]
      any_errors_fatal: false
      changed_when: false
      ignore_unreachable: true
      failed_when: false # a monitor that is down must not stop the migration

    - name: Keep everybody out of them
      mail.ha.mail_pause:
        connection: "{{ __migrate_writer }}"
        name: "{{ __migrate_pause }}"
        accounts: "{{ __migrate_owned | map(attribute='address') | list }}"
      delegate_to: "{{ __migrate_databases[0] }}"
      run_once: true

    - name: End their sessions
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/end-sessions, before]
        stdin: "{{ {'store': __mail_places, 'seats': cluster_gate_seats, 'accounts': __migrate_owned} | to_json }}"
      changed_when: false

    # An empty mount point would read as a store of empty mailboxes.
    - name: Check that both stores are mounted and writable
      ansible.builtin.command: /usr/local/lib/ha-mail/mail-store-probe --wait 20
      changed_when: false

    # Again, now that nothing changes any more.
    - *complete

    - name: Copy what is left of them
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/migrate-mailboxes, finish, "{{ __migrate_goal }}"]
        stdin: "{{ __migrate_names }}"
      changed_when: true
      register: __migrate_finished

    - name: Check that each of them was copied
      ansible.builtin.assert:
        that: __migrate_missed | length == 0
        fail_msg: >-
          No mailserver has copied {{ __migrate_missed | join(', ') }}, expected one that serves the seat.
          They stay where they are. Run mail.ha.check_health, and then this again.
        quiet: true
      vars:
        __migrate_missed: >-
          {{ __migrate_batch | map(attribute='mailbox') | difference(
             ansible_play_hosts | map('extract', hostvars, ['__migrate_finished', 'stdout_lines']) | flatten) }}
      run_once: true

    # The shared store has no tombstones, so a replay of earlier deliveries would revive purged mail.
    - name: Tell the queue journal that their deliveries up to now need no replay
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/queue-journal, moved]
        stdin: "{{ __migrate_names }}"
      changed_when: true
      when: __queue_copied and not __migrate_back

    - name: Have them opened at their new place
      mail.ha.mail_mailbox_place:
        connection: "{{ __migrate_writer }}"
        pause: "{{ __migrate_pause }}"
        mailboxes: "{{ __migrate_batch | map(attribute='mailbox') | list }}"
        place: "{{ __migrate_goal }}"
      delegate_to: "{{ __migrate_databases[0] }}"
      run_once: true

    # The store that all share is closed once, the disks of two mailservers by each of them.
    - name: Block access to the old copies
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/migrate-mailboxes, close, "{{ __migrate_left }}"]
        stdin: "{{ __migrate_names }}"
      changed_when: true
      when: __migrate_back or inventory_hostname == ansible_play_hosts[0]

    - name: Have all mailservers forget the old place
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/end-sessions, after]
        stdin: "{{ {'store': __mail_places, 'seats': cluster_gate_seats, 'accounts': __migrate_owned} | to_json }}"
      changed_when: false

    - name: Tell the queue journal that they are on the shared store again
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/queue-journal, moved, --back]
        stdin: "{{ __migrate_names }}"
      changed_when: true
      when: __queue_copied and __migrate_back
  always:
    - name: Let everybody in again
      mail.ha.mail_pause:
        connection: "{{ __migrate_writer }}"
        name: "{{ __migrate_pause }}"
        state: absent
      delegate_to: "{{ __migrate_databases[0] }}"
      run_once: true

    - name: Tell the probers that the pause has ended
      ansible.builtin.command: runuser -u ha-mail-prober -- /usr/local/lib/ha-mail/prober resume
      delegate_to: "{{ item }}"
      loop: "{{ __migrate_probers }}"
      when: inventory_hostname == ansible_play_hosts[0]
      any_errors_fatal: false
      changed_when: false
      ignore_unreachable: true
      failed_when: false # the announcement also expires

- name: Say how far it is
  mail.ha.show:
    text: >-
      {{ [(__migrate_number + 1) * at_once | default(50) | int, __migrate_waiting_users | length] | min }} of
      {{ __migrate_waiting_users | length }} mailboxes have moved.
  run_once: true
  when: __migrate_batch[0].address not in __migrate_probes
