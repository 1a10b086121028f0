# Takes one node out of service before work on it, and puts it back afterwards. Mail goes on.
#   ansible-playbook -i inventories/mysite playbooks/maintenance.yml -e node=mail2 -e state=enter [--check]
#   ansible-playbook -i inventories/mysite playbooks/maintenance.yml -e node=mail2 -e state=exit
#   -e accept_outage=true   with two sites: although the service stops while a node is down
# It stays out of service until it is put back, also after a reboot. For a firewall, enter makes the other one active, and exit only checks the pair.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: >-
      {{ ['localhost'] + (groups['firewalls'] if node | default('') in groups['firewalls'] | default([])
                          else cluster_gate_nodes | list) }}

- name: 1. Check the arguments
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    __maintenance_nodes: "{{ (cluster_gate_nodes | list + groups['firewalls'] | default([])) | unique }}"
  tasks:
    - name: Set the result for the next job in case this run fails
      ansible.builtin.set_stats:
        data: {maintenance_result: {done: false}}

    - name: Check the name of the node
      ansible.builtin.assert:
        that: node | default('') in __maintenance_nodes
        fail_msg: "node: found '{{ node | default('') }}', expected one of {{ __maintenance_nodes | join(', ') }}; name one with -e node=NAME."
        quiet: true

    - name: Check the state
      ansible.builtin.assert:
        that: state | default('') in ['enter', 'exit']
        fail_msg: "state: found '{{ state | default('') }}', expected enter or exit; say which with -e state=enter."
        quiet: true

    - name: Save the time of the start
      ansible.builtin.set_fact:
        __maintenance_began: "{{ now().timestamp() }}"

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: With two sites, check the mode of this one
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check the mode of this site
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_stopping: "{{ [node] if state == 'enter' else [] }}"
        site_accept_outage: "{{ accept_outage | default(false) }}"

- name: 2. Fail over to the other nodes, or fail back
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  # After an unreachable host, any_errors_fatal fails all hosts of the play, but later plays on localhost would run.
  # 99 ends the run once all hosts have failed: Ansible requires that the percentage is exceeded.
  max_fail_percentage: 99
  tasks:
    - name: Take out of service, or put back, the node {{ node }}
      ansible.builtin.include_role:
        name: maintenance_{{ state }}
      vars:
        maintenance_enter_node: "{{ node }}"
        maintenance_enter_alone: "{{ node == __only_machine }}"
        maintenance_exit_node: "{{ node }}"
        maintenance_exit_alone: "{{ node == __only_machine }}"
        maintenance_exit_closed: "{{ hostvars['localhost'].__own_site_mode | default('') in ['closed', 'former'] }}"
      when: node not in groups['firewalls'] | default([])

- name: 3. For a firewall, make the other one active
  hosts: firewalls
  connection: mail.ha.netmiko
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    - name: Check the pair, and hand over
      when: node in groups['firewalls']
      block:
        - name: Check that both members are in sync, have the same policy and no unconfirmed change
          ansible.builtin.include_role: &health
            name: firewall_pair
            tasks_from: health

        - name: Make standby the firewall {{ node }}
          mail.ha.firewall_failover:
            platform: "{{ firewall_pair_platform }}"
            version: "{{ firewall_pair_version }}"
            state: standby
          when: state == 'enter' and inventory_hostname == node and __firewall_pair_member.facts.role == 'active'
          register: __maintenance_handed

        - name: Check that the pair is healthy again
          ansible.builtin.include_role: *health
          when: hostvars[node].__maintenance_handed is changed and not ansible_check_mode

- name: 4. Show the result
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Show the result
      mail.ha.show:
        text: >-
          {{ node }} is {{ 'back in service' if state != 'enter'
                           else 'out of service, but its HAProxy still serves its public address: those clients '
                                ~ 'have to reconnect to another address when it stops' if __maintenance_public
                           else 'out of service, and with it its site, which has no other machine' if node == __only_machine
                           else 'out of service, and nobody uses it' }}
          ({{ (now().timestamp() - hostvars['localhost'].__maintenance_began | float) | round | int }} s).
      vars:
        __maintenance_public: "{{ node in groups['loadbalancers'] and hostvars[node].mail_public_address is defined }}"
      when: not ansible_check_mode

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data: {maintenance_result: {done: "{{ not ansible_check_mode }}", node: "{{ node }}", state: "{{ state }}"}}
