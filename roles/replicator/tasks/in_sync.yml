# Before holders change. Needs __replicator_plan, and a play with all mailservers that stay.
- name: Check that all copies are in sync
  vars:
    __replicator_program: "{{ __replicator_root | default('') }}/usr/local/lib/ha-mail/replicator"
    __replicator_asked: >-
      {{ __replicator_staying | select('in', __replicator_reports | dict2items | selectattr('value.applied', 'defined')
                                             | selectattr('value.applied') | map(attribute='key') | list) | list }}
    # Peers that were deleted from the inventory. This node cannot be in sync with them, so its status is judged.
    __replicator_lost: >-
      {{ (__replicator_reports[inventory_hostname].applied.seats | default({})).values()
         | select('contains', inventory_hostname) | flatten | unique | reject('in', __replicator_reports) | list }}
  block:
    - name: Check that no mail server has dropped out of the run
      ansible.builtin.assert:
        that: __replicator_staying is subset(ansible_play_hosts)
        fail_msg: >-
          The placement of seats would change without {{ __replicator_staying | reject('in', ansible_play_hosts)
          | join(', ') }}, expected all mailservers together. The placement is unchanged. Fix the failure above, then
          run this again.
        quiet: true
      run_once: true

    - name: Wait for the copies, as long as they make progress
      ansible.builtin.command:
        argv: ["{{ __replicator_program }}", wait, '30']
      register: __replicator_waited
      changed_when: false
      check_mode: false
      failed_when: false # judged below, for all nodes together
      when: inventory_hostname in __replicator_asked and __replicator_lost | length == 0

    - name: Read the state of each seat
      ansible.builtin.command:
        argv: ["{{ __replicator_program }}", status, --json]
      register: __replicator_status
      changed_when: false
      check_mode: false
      failed_when: false
      when: inventory_hostname in __replicator_asked

    - name: Save the answers
      ansible.builtin.set_fact:
        __replicator_answer:
          wait: "{{ __replicator_waited }}"
          status: "{{ __replicator_status }}"
          lost: "{{ __replicator_lost }}"
      when: inventory_hostname in __replicator_asked

    - name: Refuse to change the placement while a replica lags
      ansible.builtin.assert:
        that: __replicator_unsynced | length == 0
        fail_msg: >-
          The placement of {{ __replicator_plan.moves | join(', ') }} would change, expected all copies to be in sync
          first. {{ __replicator_unsynced | join(' ') }} The placement is unchanged. Run this again when
          mail.ha.check_health reports nothing about the copies.
        quiet: true
      run_once: true
      vars:
        __replicator_none: {wait: {}, status: {}, lost: []}
        __replicator_unsynced: >-
          {{ __replicator_plan.moves | mail.ha.unsynced_copies(
               __replicator_asked,
               __replicator_asked | map('extract', hostvars)
               | map(attribute='__replicator_answer', default=__replicator_none) | list) }}
