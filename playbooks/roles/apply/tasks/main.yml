# One role of site.yml. A role that is unchanged only reconciles the state that is not in its files and units.
#   apply_role    its name
#   apply_when    a condition, which node_configuration evaluates. `when` would also bind the role's handlers.
- name: Role {{ apply_role }}
  ansible.builtin.include_role:
    name: "{{ 'rollout' if apply_role in __site_staged else apply_role }}"
    tasks_from: "{{ 'main' if apply_role in __site_applied else 'reconcile' }}"
  when: apply_role in __site_configuration['enabled' if apply_role in __site_applied else 'reconcile']
