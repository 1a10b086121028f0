# Checks everything that can be checked before a node is touched.
- name: Check that the site allows drills
  ansible.builtin.assert:
    that: drill_allowed
    fail_msg: This site does not allow drills; set mail_drills_allowed to true in its inventory if it may be broken on purpose.
    quiet: true

- name: Check the name of the fault
  ansible.builtin.assert:
    that: __drill_fault in __drill_faults
    fail_msg: >-
      {{ 'drill_fault' if __drill_fault == drill_fault else 'drill_more_faults' }}: found '{{ __drill_fault }}',
      expected one of {{ __drill_faults | join(', ') }}; name one of them.
    quiet: true

- name: Check the number of runs
  ansible.builtin.assert:
    that: drill_runs | int >= 1
    fail_msg: "drill_runs: found {{ drill_runs }}, expected 1 or more."
    quiet: true

- name: Check that no time is negative
  ansible.builtin.assert:
    that: item.value | float >= 0
    fail_msg: "{{ item.key }}: found {{ item.value }}, expected 0 or more seconds."
    quiet: true
  loop: >-
    {{ {'drill_settle': drill_settle, 'drill_hold': drill_hold, 'drill_heal': drill_heal, 'drill_margin': drill_margin, 'drill_deadline': drill_deadline,
        'drill_allowance': drill_allowance} | dict2items }}
  loop_control:
    label: "{{ item.key }}"

- name: Check the type of the ledger's settings
  ansible.builtin.assert:
    that: drill_ledger is mapping
    fail_msg: >-
      drill_ledger: found '{{ drill_ledger }}', expected settings by name; give them in JSON, -e '{"drill_ledger": {"rate": 1}}' for example.
    quiet: true

- name: Read the fault's file
  ansible.builtin.import_tasks: read.yml

- name: Check that the fault can share a ledger
  when: __drill_sequence | length > 1
  block:
    - name: Check that it is named once and needs no preparation
      ansible.builtin.assert:
        that: __drill_sequence | select('equalto', __drill_fault) | length == 1 and __drill_prepare | length == 0
        fail_msg: >-
          {{ __drill_fault }} {{ 'prepares its node before the ledger starts; drill it alone.' if __drill_prepare
                                 else 'is named twice, expected once; repeat it with drill_runs.' }}
        quiet: true

    - name: Save the ledger settings of the first fault
      ansible.builtin.set_fact:
        __drill_shared_ledger: "{{ __drill_ledger_settings }}"
      when: __drill_fault == drill_fault

    - name: Check that it needs the same ledger settings
      ansible.builtin.assert:
        that: __drill_ledger_settings == __drill_shared_ledger
        fail_msg: >-
          {{ __drill_fault }} needs the ledger settings {{ __drill_ledger_settings }}, expected those of
          {{ drill_fault }}, {{ __drill_shared_ledger }}; drill it alone, or set drill_ledger for both.
        quiet: true

- name: Check that the site has a host for this fault
  ansible.builtin.assert:
    that: __drill_candidates | length > 0
    fail_msg: "{{ __drill_fault }} breaks a {{ __drill_where }}, but the inventory has none; name another fault."
    quiet: true

- name: Check that the site's mail store has what this fault breaks
  ansible.builtin.assert:
    that: __drill_fault in drill_failures | map(attribute='fault')
    fail_msg: "{{ __drill_fault }} breaks a store that all mailservers share, and here each mailbox is on two of them; name disk-hung or disk-full."
    quiet: true
  when: __drill_fault is match('store-')

- name: Check that the site copies accepted mail, if that is what breaks
  ansible.builtin.assert:
    that: __drill_fault in drill_failures | map(attribute='fault')
    fail_msg: "{{ __drill_fault }} breaks the service that copies accepted mail, and this site has none (queue of mail_objectives.rpo); name postfix-frozen."
    quiet: true
  when: __drill_fault is match('queue-journal-')

- name: Check that the site has Internet mail
  ansible.builtin.assert:
    that: __drill_fault in drill_failures | map(attribute='fault')
    fail_msg: "{{ __drill_fault }} breaks a daemon that only a site with mail_internet has; name another fault."
    quiet: true
  when: __drill_fault is match('(rspamd|valkey|unbound|postsrsd)-')

- name: Check that the firewalls run Linux
  ansible.builtin.assert:
    that: drill_firewall_devices | length == 2
    fail_msg: >-
      {{ __drill_fault }} needs Linux firewalls, and this site has others; name a fault that takes their power, firewall-killed for example, or
      firewall-switchover.
    quiet: true
  when: __drill_means == 'member'

- name: Check that the host that watches from outside exists
  ansible.builtin.assert:
    that: drill_prober in drill_hosts
    fail_msg: The inventory has no host {{ drill_prober }} to watch from outside; name one with -e ledger_from=HOST.
    quiet: true

- name: Check that the ledger has mailboxes to send to
  ansible.builtin.assert:
    that: drill_ledger_refusals | length == 0
    fail_msg: "{{ drill_ledger_refusals | join(' ') }}"
    quiet: true

- name: Check the target
  ansible.builtin.assert:
    that: drill_target in __drill_candidates | map(attribute='name')
    fail_msg: >-
      drill_target: found '{{ drill_target }}', expected one of {{ __drill_candidates | map(attribute='name') | join(', ') }} for
      {{ __drill_fault }}; name one of them.
    quiet: true
  when: drill_target | length > 0

- name: Check the commands that switch the power
  ansible.builtin.assert:
    that: __drill_candidates | map(attribute='name') | map('extract', drill_power_commands) | rejectattr(__drill_break, 'defined') | length == 0
    fail_msg: "{{ __drill_fault }} needs mail_power_commands with the keys {{ __drill_break }} and {{ __drill_mend }}; set them in the inventory."
    quiet: true
  when: __drill_means == 'power'
