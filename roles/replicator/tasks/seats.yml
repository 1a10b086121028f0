# site.yml has done this before its first change.
- name: Read the stored placement, and check that this run may change it
  ansible.builtin.include_tasks: plan.yml
  when: __replicator_plan is not defined

# The roles before this one took minutes, and may have restarted daemons.
- name: Check once more that all copies are in sync
  ansible.builtin.include_tasks: in_sync.yml
  when: __replicator_plan.moves | length > 0

# Before any daemon is configured with it, so that the run after an interruption completes this change.
- name: Store the placement of the seats
  ansible.builtin.copy:
    content: "{{ __replicator_plan.placement | to_nice_json }}\n"
    dest: "{{ __replicator_root | default('') }}/etc/ha-mail/placement.json"
    mode: '0644'

# A seat may return to a node that held it earlier, and must not find that node's stale copy.
- name: Retire stale copies before this node gets other seats
  vars:
    __replicator_program: "{{ __replicator_root | default('') }}/usr/local/lib/ha-mail/replicator"
    __replicator_wanted:
      seats: "{{ __replicator_plan.placement.seats }}"
      further: >-
        {{ replicator_seats | selectattr('further_copies', 'defined')
           | items2dict(key_name='name', value_name='further_copies') }}
  when:
    - __replicator_reports[inventory_hostname].applied | default({}) not in [{}, __replicator_wanted]
    - replicator_members | map(attribute='name') is subset(ansible_play_hosts)
    - not ansible_check_mode
  block:
    - name: Check whether all mailboxes are on two mail servers
      ansible.builtin.command:
        argv: ["{{ __replicator_program }}", wait, '5']
      register: __replicator_whole
      changed_when: false
      failed_when: false # the copies stay then: one of them may be the last

    - name: Retire local copies of mailboxes that belong to other nodes
      ansible.builtin.command:
        argv: ["{{ __replicator_program }}", tidy, "{{ replicator_mail_path }}"]
      register: __replicator_tidied
      changed_when: __replicator_tidied.stdout | trim | length > 0
      when: >-
        ansible_play_hosts | map('extract', hostvars) | map(attribute='__replicator_whole.rc', default=0) | sum == 0
