# Decides which roles the private roles in playbooks/roles apply and remove.
- name: Compare the node with this release, the inventory and its own records
  mail.ha.node_configuration:
    state: started
    force: "{{ mail_force_roles | default(false) }}"
    path: "{{ __configuration_path | default(omit) }}"
    records: "{{ __records_path | default(omit) }}"
  register: __site_configuration

# On all nodes or on none, because the members of a cluster depend on each other's tasks.
- name: Choose the roles that any node needs
  ansible.builtin.set_fact:
    __site_applied: "{{ __site_reasons | combine | list }}"
    __site_reasons_by_node: "{{ dict(ansible_play_hosts | zip(__site_reasons)) }}"
  vars:
    __site_reasons: "{{ ansible_play_hosts | map('extract', hostvars, ['__site_configuration', 'apply']) }}"
  run_once: true

- name: Show the roles to apply
  mail.ha.show:
    text: |-
      Roles to apply:{{ '' if __site_applied else ' none.' }}
      {% for role in __site_applied %}
      {% set nodes = __site_reasons_by_node | dict2items | selectattr('value', 'contains', role) %}
        {{ role }}: {% for reason, group in nodes | groupby('value.' ~ role) %}{{ reason }} ({{
          group | map(attribute='key') | join(', ') }}){{ '' if loop.last else '; ' }}{% endfor +%}
      {% endfor %}
  run_once: true
