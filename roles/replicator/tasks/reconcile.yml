# The placement comes from all mail servers, so it can change while this role's inputs do not. main.yml runs seats.yml
# itself, before it configures the replicator.
- name: Update the stored placement
  ansible.builtin.include_tasks: seats.yml
  when: >-
    __replicator_plan is not defined or __replicator_plan.moves | length > 0
    or __replicator_reports[inventory_hostname].placement | default({}) != __replicator_plan.placement
