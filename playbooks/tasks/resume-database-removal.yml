# Sets __remove_drained for remove-node.yml: the dedicated databases that are already out of service.
# They skip the health check of maintenance_enter, which refuses one database while the other is stopped.
- name: Read the state of the databases that leave
  when:
    - inventory_hostname in __remove_nodes
    - group_names | intersect(['databases', 'mailservers', 'loadbalancers']) == ['databases']
  block:
    - name: Read whether Patroni is disabled # noqa: command-instead-of-module
      ansible.builtin.command: systemctl show patroni.service --property=UnitFileState --value
      register: __remove_patroni
      changed_when: false
      check_mode: false

    - name: Read the maintenance switch
      mail.ha.node_maintenance:
        state: drain
      register: __remove_switch
      changed_when: false
      check_mode: true
      diff: false

- name: Note the databases that are drained, if one is disabled
  ansible.builtin.set_fact:
    __remove_drained: >-
      {% set found = __remove_nodes | map('extract', hostvars) | selectattr('__remove_switch.old', 'defined') -%}
      {{ found | selectattr('__remove_switch.old.state', 'eq', 'drain') | map(attribute='inventory_hostname') | list
         if 'disabled' in found | map(attribute='__remove_patroni.stdout') else [] }}

- name: Check the databases that stay
  when: __remove_drained | length > 0 and inventory_hostname in __remove_staying
  vars:
    __remove_staying: "{{ groups['databases'] | reject('in', __remove_nodes) | list }}"
  block:
    - name: Ask Patroni for the leader
      mail.ha.patroni_info:
        url: "{{ cluster_gate_patroni_url }}"
        members: "{{ __remove_staying }}"
      register: __remove_cluster

    - name: Check that the leader is a database that stays
      ansible.builtin.assert:
        that: __remove_cluster.leader | default(none) in __remove_staying
        fail_msg: >-
          Found {{ __remove_cluster.leader | default('no database', true) }} as the leader, expected one of
          {{ __remove_staying | join(', ') }}. A leaving node may have the only current data. Run mail.ha.check_health.
        quiet: true

    - name: Check that Patroni reports no problem with the databases that stay
      ansible.builtin.assert:
        that: __remove_problems | length == 0
        fail_msg: >-
          Found problems, expected the databases that stay to be healthy before the others are stopped:
          {{ __remove_problems | join(' ') }} Repair them, then repeat this command.
        quiet: true
      vars:
        # A leaving node may still be a member.
        __remove_problems: "{{ __remove_cluster.problems | reject('search', 'is not expected to be one') | list }}"

    - name: Check the etcd members that stay
      ansible.builtin.include_role:
        name: etcd
        tasks_from: check_member
