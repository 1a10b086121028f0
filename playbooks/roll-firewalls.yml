# Changes the policy of the firewall pair while traffic flows: one member after the other, each tested while the other could take over. The
# change is made permanent only when both members have carried connections with it; otherwise it is undone on both.
#   ansible-playbook -i inventories/mysite playbooks/roll-firewalls.yml [--check --diff]
#   -e roll_from=HOST       the host that opens the test sessions; should be outside the firewalls (by default the host `outside`, if there is
#                           one, else this machine)
#   -e roll_deadline=900    seconds after which a member undoes the change by itself if this run dies
# It shows what differs, and saves the old configuration of both members in mail_state_dir/firewalls/, with the time in the file names.
- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: 1. Check the pair and compare the policy
  hosts: firewalls
  connection: mail.ha.netmiko
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that both members are in sync, have the same policy and no unconfirmed change
      ansible.builtin.include_role:
        name: firewall_pair
        tasks_from: health

    - name: Compare with the policy
      ansible.builtin.include_role:
        name: firewall_pair
        apply: {check_mode: true, diff: true}
      when: not __firewall_pair_member.replicated or __firewall_pair_member.facts.role == 'active'

    - name: Decide whether anything has to be changed
      ansible.builtin.group_by:
        key: "__firewalls_{{ 'roll' if __roll_changes and not ansible_check_mode else 'same' }}"
      changed_when: false
      vars:
        __roll_changes: >-
          {{ ansible_play_hosts | map('extract', hostvars) | map(attribute='__firewall_pair_change', default={})
             | selectattr('changed', 'defined') | selectattr('changed') | length > 0 }}

- name: 2. Change one member after the other
  hosts: __firewalls_roll
  connection: mail.ha.netmiko
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    __roll_saved: "{{ mail_state_dir }}/firewalls"
  tasks:
    - name: Create the directory for the old configurations
      ansible.builtin.file:
        path: "{{ __roll_saved }}"
        state: directory
        mode: '0700'
      delegate_to: localhost
      changed_when: false
      run_once: true

    - name: Save the start time for the file names
      ansible.builtin.set_fact:
        __roll_began: "{{ now(fmt='%Y-%m-%dT%H%M%S') }}"
      run_once: true

    - name: Save the old configuration
      ansible.builtin.copy:
        content: "{{ __firewall_pair_member.running | join('\n') }}\n"
        dest: "{{ __roll_saved }}/{{ inventory_hostname }}.{{ __roll_began }}.before"
        mode: '0600'
      delegate_to: localhost
      diff: false
      changed_when: false

    - name: Change both members while traffic flows
      ansible.builtin.include_role:
        name: firewall_pair
        tasks_from: roll
      vars:
        firewall_pair_deadline: "{{ roll_deadline | default(900) }}"
