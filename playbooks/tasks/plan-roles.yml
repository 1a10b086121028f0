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
    __site_staged: "{{ [] if ansible_check_mode else __site_rollout.staged }}"
    __site_rollout_plan: "{{ __site_rollout }}"
  vars:
    __site_rollout: >-
      {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__site_configuration')))
         | mail.ha.rollout_plan(__rollout_obstacle | default('')) }}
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
      {% if __site_rollout_plan.staged %}
      To one node first, which is rolled back if it stops carrying mail: {{ __site_rollout_plan.staged | join(', ') }}
      {% endif %}
      {% for reason, roles in __site_rollout_plan.parallel.items() %}
      To all nodes at once, without a rollback ({{ reason }}): {{ roles | join(', ') }}
      {% endfor %}
  run_once: true
