# Refuses, before anything is touched, a run that would change holders or replace the dsync replicator on only a part
# of the mailservers. Sets __replicator_plan (filter mail.ha.placement_plan). A playbook that is about to start
# site.yml describes that run:
#   __replicator_run_hosts   the hosts that it configures; those of this play by default
#   __replicator_run_roles   the roles that it applies; all by default
- name: Read the stored placement
  ansible.builtin.import_tasks: stored.yml

- name: Compare it with the inventory
  ansible.builtin.set_fact:
    __replicator_plan: >-
      {{ __replicator_reports | mail.ha.placement_plan(
           replicator_seats, __replicator_staying, __replicator_run_hosts | default(ansible_play_hosts),
           __replicator_run_roles | default(['dovecot', 'replicator', 'queue_journal', 'keepalived'])) }}
  run_once: true

# A new site can be previewed while some of its machines are still missing.
- name: Show why a real run would stop here
  mail.ha.show:
    text: "Without --check this run would be refused. {{ __replicator_plan.refusals | join(' ') }}"
  run_once: true
  when: ansible_check_mode and not __replicator_stored and __replicator_plan.refusals | length > 0

- name: Check that this run may configure the mail servers
  ansible.builtin.assert:
    that: __replicator_plan.refusals | length == 0 or (ansible_check_mode and not __replicator_stored)
    fail_msg: "{{ __replicator_plan.refusals | join(' ') }}"
    quiet: true
  run_once: true

- name: Check that the placement can change
  when: __replicator_plan.moves | length > 0
  block:
    - name: Show which seats get another primary or replica
      mail.ha.show:
        text: |-
          {% for seat, move in __replicator_plan.moves.items() %}
          {{ seat }}: {{ move.old | join(', ') }} -> {{ move.new | join(', ') }}
          {% endfor %}
      run_once: true

    - name: Check that all copies are in sync
      ansible.builtin.include_tasks: in_sync.yml
