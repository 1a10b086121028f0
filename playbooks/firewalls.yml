# Configures the firewall pair: the policy, and on Linux also the pair itself. The standby member is changed first, so that a mistake does
# not affect traffic. The change is made permanent when both members have it.
#   ansible-playbook -i inventories/mysite playbooks/firewalls.yml [--check --diff]
# A firewall undoes every change by itself unless the change is confirmed over a new login. For a pair that already carries mail, use
# roll-firewalls.yml, which also checks that connections survive.
- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: 1. Find the active member and compare the policy
  hosts: firewalls
  connection: mail.ha.netmiko
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # After a run that died before it confirmed its change, the member undoes the change within the role's deadline: wait for that. A longer
    # time until the undo means that a person is working there, and the role refuses. A FortiGate whose confirmation was cut off undoes nothing and
    # stays at 0; the role ends what was begun.
    - name: Read the state of both members
      mail.ha.firewall_info:
        platform: "{{ firewall_pair_platform }}"
        version: "{{ firewall_pair_version }}"
        gather_policy: true
      register: __firewall_pair_member
      until: >-
        __firewall_pair_member is failed or __firewall_pair_member.facts.armed is none
        or __firewall_pair_member.facts.armed > firewall_pair_deadline | default(120) | int
        or __firewall_pair_member.attempts | default(1) >= 30
      retries: 30
      delay: 5

    - name: Check that both members answered
      ansible.builtin.assert:
        that: ansible_play_hosts | length == groups['firewalls'] | length
        fail_msg: "Found answers of {{ ansible_play_hosts | join(', ') }}, expected those of {{ groups['firewalls'] | join(', ') }}; nothing was changed."
        quiet: true

    - name: Check that at most one member is active
      ansible.builtin.assert:
        that: __firewall_active | length <= 1
        fail_msg: "{{ __firewall_active | join(' and ') }} are active, expected one at most; nothing was changed. Repair the pair first."
        quiet: true
      vars:
        __firewall_active: >-
          {{ ansible_play_hosts | map('extract', hostvars, ['__firewall_pair_member', 'facts']) | selectattr('role', 'equalto', 'active')
             | map(attribute='hostname') | list }}

    # If the pair replicates its configuration, only the active member accepts changes.
    - name: Compare with the policy
      ansible.builtin.include_role:
        name: firewall_pair
        apply: {check_mode: true, diff: false}
      when: not __firewall_pair_member.replicated or __firewall_pair_member.facts.role in ['active', 'alone']

    # Most runs find nothing to do and end here.
    - name: Decide whether anything has to be changed or repaired
      ansible.builtin.group_by:
        key: "__firewalls_{{ 'look' if __firewall_changes or __firewall_problems else 'whole' }}"
      changed_when: false
      vars:
        __firewall_changes: >-
          {{ ansible_play_hosts | map('extract', hostvars) | map(attribute='__firewall_pair_change', default={})
             | selectattr('changed', 'defined') | selectattr('changed') | length > 0 }}
        __firewall_problems: >-
          {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__firewall_pair_member')))
             | mail.ha.firewall_pair_problems | length > 0 }}

- name: 2. Change both members and check the pair
  hosts: __firewalls_look
  connection: mail.ha.netmiko
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Change what differs
      ansible.builtin.include_role:
        name: firewall_pair
        tasks_from: both

    - name: Read the state of both members
      ansible.builtin.include_role:
        name: firewall_pair
        tasks_from: health
      when: not ansible_check_mode
