# Fails if a release with a newer data format has configured any node, or if the nodes use other secrets than this run
# has (docs/secrets.md). It also reads nodes outside --limit, and changes nothing.
# Every playbook that changes nodes imports this one first, and sets __release_skip on later imports that contain it.
- name: Check that this release may change the cluster
  # With localhost, the firewalls and the witness, so that it runs under any --limit. Ansible warns of an absent group.
  hosts: >-
    loadbalancers:mailservers:databases:monitors:backups:localhost:firewalls{{
    ':witnesses' if 'witnesses' in groups else '' }}
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: ["{{ ansible_run_tags if 'always' in ansible_skip_tags | default([]) else 'always' }}"]
  vars:
    __release_nodes: >-
      {{ ['loadbalancers', 'mailservers', 'databases', 'monitors', 'backups'] | select('in', groups)
         | map('extract', groups) | flatten | unique }}
    __release_results: >-
      {{ ansible_play_hosts | map('extract', hostvars, '__release_read') | map(attribute='results', default=[])
         | flatten }}
  tasks:
    - name: Skip the check if the importing playbook says so
      ansible.builtin.meta: end_play
      when: __release_skip | default(false)

    # A node that is down or hangs must not block a repair. site.yml checks each node again before it changes it.
    - name: Read which release configured each node, and compare its secrets
      mail.ha.node_release:
        secrets: report
        path: "{{ hostvars[item].__release_path | default(omit) }}"
      delegate_to: "{{ item }}"
      loop: >-
        {{ __release_nodes | reject('in', ansible_play_hosts[1:]) if inventory_hostname == ansible_play_hosts[0]
           else __release_nodes | select('equalto', inventory_hostname) }}
      vars:
        ansible_ssh_timeout: 5
      timeout: "{{ __release_timeout | default(30) }}"
      register: __release_read
      ignore_unreachable: true
      ignore_errors: true # failed_when does not apply to a timeout

    - name: Refuse to run over a newer format or with other secrets
      ansible.builtin.assert:
        that: __release_refused | length == 0 and __release_secrets == ''
        fail_msg: >-
          {% for refusal, results in __release_refused | groupby('refusal') %}{{
          results | map(attribute='item') | sort | join(', ') }}: {{ refusal }} {% endfor %}{{
          (__release_secrets ~ ' No node was changed.') | trim }}
        quiet: true
      vars:
        __release_refused: "{{ __release_results | selectattr('refusal', 'defined') | selectattr('refusal') }}"
        __release_secrets: >-
          {{ __release_results | selectattr('secrets', 'defined') | items2dict(key_name='item', value_name='secrets')
             | mail.ha.secrets_refusal }}
      run_once: true
      any_errors_fatal: true

    # An overloaded control node makes every read time out, although the rest of the playbook would reach the nodes.
    - name: Refuse to run if every read has timed out
      ansible.builtin.assert:
        that: >-
          __release_results | selectattr('refusal', 'defined') | list | length > 0
          or __release_results | selectattr('timedout', 'defined') | list | length == 0
        fail_msg: >-
          No node told its release within {{ __release_timeout | default(30) }} s, expected at least one. No node was
          changed. Check the load of the control node and of the nodes, and run the playbook again.
        quiet: true
      run_once: true
      any_errors_fatal: true

    - name: Name the nodes whose release is unknown
      ansible.builtin.debug:
        msg: >-
          The release of {{ __release_unread | sort | join(', ') }} could not be read, and was not checked. Neither were
          the secrets there.
      vars:
        __release_unread: "{{ __release_results | rejectattr('refusal', 'defined') | map(attribute='item') }}"
      when: __release_unread | length > 0
      run_once: true
