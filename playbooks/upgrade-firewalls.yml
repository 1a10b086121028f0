# Upgrades Debian's packages on the firewall pair while traffic flows: the standby first; then it takes over, and the other one follows. upgrade.yml ends
# with this. Firewalls of other platforms are upgraded by their vendor's way.
#   ansible-playbook -i inventories/mysite playbooks/upgrade-firewalls.yml [--check --diff]
#   -e upgrade=security     security updates only; all by default
#   -e reboot=never         auto by default: for a new kernel, an outdated network service, or at a package's request;
#                           or always
#   -e stop_after=1         the standby only, to see how it does before it carries traffic
- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: 1. Check the pair, and see what there is to upgrade
  hosts: firewalls
  connection: mail.ha.netmiko
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check what is asked for
      ansible.builtin.assert:
        that: upgrade | default('all') in ['security', 'all'] and stop_after | default(0) | string is match('^[0-9]+$')
        fail_msg: >-
          Found upgrade '{{ upgrade | default('all') }}' and stop_after '{{ stop_after | default(0) }}', expected all or security, and 1 for the standby
          only or 0 for both; correct it.
        quiet: true
      run_once: true

    - name: Check that both members are in sync, have the same policy and no unconfirmed change
      ansible.builtin.include_role:
        name: firewall_pair
        tasks_from: health

    - name: See what there is to upgrade
      mail.ha.firewall_upgrade:
        platform: "{{ firewall_pair_platform }}"
        version: "{{ firewall_pair_version }}"
        security: "{{ upgrade | default('all') == 'security' }}"
        reboot: "{{ reboot | default('auto') }}"
      check_mode: true
      register: __firewalls_found

    - name: Show the plan
      mail.ha.show:
        text: "{{ inventory_hostname }}: {{ __firewalls_found.work or 'there is nothing to upgrade' }}"

    - name: Warn of outdated package lists
      mail.ha.show:
        text: >-
          WARNING: {{ inventory_hostname }} could not refresh its package lists, so upgrades may be missing. Check that
          it reaches its archives. {{ __firewalls_found.refresh_errors | first }}
      when: __firewalls_found.refresh_errors | length > 0

- name: 2. Let no other run take a node out of service
  hosts: localhost:firewalls
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    # The firewalls may be set up before the nodes behind them.
    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_operation: upgrade-firewalls.yml
        lock_needs_majority: false
      when: not ansible_check_mode

- name: 3. Upgrade one member after the other
  hosts: firewalls
  connection: mail.ha.netmiko
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Save the order of the members
      ansible.builtin.set_fact:
        __firewalls_turn: >-
          {{ 'none' if not __firewalls_found.changed or ansible_check_mode else 'first' if __firewall_pair_member.facts.role != 'active'
             else 'last' if stop_after | default(0) | int != 1 else 'none' }}

    - name: Upgrade the standby
      mail.ha.firewall_upgrade: &upgrade
        platform: "{{ firewall_pair_platform }}"
        version: "{{ firewall_pair_version }}"
        security: "{{ upgrade | default('all') == 'security' }}"
        reboot: "{{ reboot | default('auto') }}"
      when: __firewalls_turn == 'first'

    - name: Upgrade the other one, when this one has taken over
      when: ansible_play_hosts | map('extract', hostvars) | selectattr('__firewalls_turn', 'equalto', 'last') | length > 0
      block:
        - name: Confirm the cluster lock
          ansible.builtin.import_tasks: tasks/lock.yml
          connection: ansible.builtin.ssh
          when: hostvars['localhost'].__lock is defined

        - name: Check that it can take over
          ansible.builtin.include_role: &health
            name: firewall_pair
            tasks_from: health

        - name: Let it take over
          mail.ha.firewall_failover:
            platform: "{{ firewall_pair_platform }}"
            version: "{{ firewall_pair_version }}"
            state: standby
          when: __firewalls_turn == 'last'

        - name: Check that the pair is healthy again
          ansible.builtin.include_role: *health

        - name: Upgrade the one that was active
          mail.ha.firewall_upgrade: *upgrade
          when: __firewalls_turn == 'last'

    - name: Check that the pair is healthy
      ansible.builtin.include_role: *health
      when: not ansible_check_mode

- name: Unlock the cluster
  hosts: localhost:firewalls
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml
