# Sets __rollout_failure instead of failing, because the other nodes may have to take this one out of service.
- name: Check the upgraded node, or put back the files of all its staged roles
  any_errors_fatal: false # it would end the play for the others, although the failure is rescued
  block:
    - name: Check the node after the upgrade
      ansible.builtin.import_tasks: after.yml
  rescue:
    - name: Roll the node back
      ansible.builtin.include_tasks: restore.yml
