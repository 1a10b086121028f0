# Internal: the end of site.yml.
- name: Check and record the nodes
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  tags: [always]
  tasks:
    # A role that was applied has checked its own health.
    - name: Check the health of the node
      ansible.builtin.include_tasks: tasks/check-node-health.yml
      vars:
        __site_skipped_roles: "{{ __site_configuration.enabled | reject('in', __site_applied) }}"
      when: __site_skipped_roles | length > 0 and not ansible_check_mode

    - name: Record the roles that were applied
      mail.ha.node_configuration:
        state: finished
        applied: "{{ __site_applied }}"
        inputs: "{{ __site_configuration.inputs }}"
        path: "{{ __configuration_path | default(omit) }}"
        records: "{{ __records_path | default(omit) }}"
      when: >-
        (__site_configuration.outdated + __site_configuration['remove']
         + __site_configuration.enabled | intersect(__site_applied)) | length > 0
      register: __site_finished

- name: Unlock the cluster
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups:firewalls
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml

- name: Show login details and next steps
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Show the next steps after a complete run
      ansible.builtin.include_tasks: tasks/show-next-steps.yml
      when: cluster_gate_nodes | map('extract', hostvars) | selectattr('__site_finished', 'undefined') | list | length == 0
