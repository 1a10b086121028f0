# Chooses the named host, or the one where the fault does most harm now, and puts the fault's script there.
- name: Find the VRRP master of the first service VIP
  ansible.builtin.command: ip -oneline address show to {{ drill_service_vip }}
  delegate_to: "{{ item }}"
  loop: "{{ drill_loadbalancers | map(attribute='name') }}"
  register: __drill_holders
  changed_when: false

- name: Find the leader of the database
  ansible.builtin.command: patronictl -c /etc/patroni/config.yml list --format json
  delegate_to: "{{ drill_databases[0].name }}"
  register: __drill_members
  changed_when: false

- name: Find the node that the fault prefers
  ansible.builtin.command: "{{ __drill_find_target }}"
  delegate_to: "{{ drill_mailservers[0].name }}"
  register: __drill_found
  until: __drill_found.rc == 0 and __drill_found.stdout != ''
  changed_when: false
  when: __drill_find_target != ''

# From the check for full strength, which has just asked both.
- name: Find the active firewall
  ansible.builtin.set_fact:
    __drill_active_firewall: "{{ (lookup('ansible.builtin.file', __drill_evidence ~ '/health-' ~ __drill_gate_name ~ '.json') | from_json).active_firewall }}"
  when: __drill_where == 'firewall'
  vars:
    __drill_gate_name: "{{ 'run-' ~ __drill_run_number if __drill_run_number is defined else 'before' }}"

- name: Choose the hosts
  ansible.builtin.set_fact:
    __drill_targets: "{{ (__drill_first + __drill_candidates | reject('in', __drill_first) | list)[: __drill_nodes | int] }}"
  vars:
    __drill_holder: "{{ __drill_holders.results | selectattr('stdout', 'truthy') | map(attribute='item') | first
      | default(drill_loadbalancers[0].name) }}"
    __drill_leader: "{{ __drill_members.stdout | from_json | selectattr('Role', 'equalto', 'Leader') | map(attribute='Member') | first }}"
    __drill_wanted: >-
      {{ drill_target if drill_target | length > 0 else __drill_active_firewall if __drill_where == 'firewall'
         else __drill_holder if __drill_where == 'loadbalancer' else __drill_found.stdout | default(__drill_leader) }}
    # If the leader is not among the candidates, the first of them is taken.
    __drill_first: "{{ __drill_candidates | selectattr('name', 'equalto', __drill_wanted) }}"

- name: Show what is going to happen
  mail.ha.show:
    text: >-
      {{ __drill_fault }} on {{ __drill_targets | map(attribute='name') | join(', ') }} for {{ __drill_seconds }} s; predicted:
      {{ __drill_words | join(', ') or 'nothing (the objectives do not have this fault)' }}
  vars:
    __drill_words: >-
      {%- set words = [] -%}
      {%- for failure in drill_failures if failure.fault == __drill_fault -%}
      {%- set _ = words.append(failure.service ~ ' ' ~ (failure.worst ~ ' s' if failure.worst is not none else 'until it is repaired')) -%}
      {%- endfor -%}
      {{ words }}

- name: Put the fault's script on each node
  ansible.builtin.include_tasks: node/prepare.yml
  loop: "{{ __drill_targets }}"
  loop_control:
    loop_var: __drill_node
    label: "{{ __drill_node.name }}"
  when: __drill_means == 'node'
