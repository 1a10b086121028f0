# Makes the other firewall active and keeps all connections: before work on the active one, or to test that the other can take over.
#   ansible-playbook -i inventories/mysite playbooks/switchover-firewalls.yml [--check]
# Refused if the pair is not healthy, because sessions would be lost.
- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: Switch the firewall pair over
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

    - name: Make the active member standby
      mail.ha.firewall_failover:
        platform: "{{ firewall_pair_platform }}"
        version: "{{ firewall_pair_version }}"
        state: standby
      when: __firewall_pair_member.facts.role == 'active'

    - name: Check that the pair is healthy again
      ansible.builtin.include_role:
        name: firewall_pair
        tasks_from: health
      when: not ansible_check_mode
