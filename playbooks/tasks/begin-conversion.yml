# For mail servers that run the two-way replicator of an earlier release.
- name: Begin the conversion on all mail servers or on none
  any_errors_fatal: true
  block:
    - name: Stop the two-way replicator without moving any seat
      ansible.builtin.include_role:
        name: replicator
        tasks_from: convert_begin
      when: __replicator_plan.dsync | default([]) | length > 0
