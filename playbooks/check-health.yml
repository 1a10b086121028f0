# Shows whether the cluster is fully redundant and which node it could lose now. Prints one screen, changes nothing.
# Exit code 0 only for FULL STRENGTH. An unreachable node is reported and does not stop the check.
#   ansible-playbook -i inventories/mysite playbooks/check-health.yml
#   ... -e check_health_format=json                              # the verdict as JSON instead of the screen
#   ... -e check_health_json=/path/file                          # also writes the verdict as JSON to a file on the control node
#   ... -e check_health_prometheus=/path/ha-mail.prom            # metrics for the node exporter's text file collector
#   ... -e check_health_may_lose=mail2                           # exit code 0 if the cluster could lose this node
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Check the firewall pair
  hosts: firewalls
  connection: mail.ha.netmiko
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Run the health checks
      ansible.builtin.include_role:
        name: cluster_gate
        tasks_from: firewall

- name: Check the health of every node
  # Includes localhost, so that there is a verdict even when no node can be reached.
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups
  # Each node runs one task only, so mitogen's own start costs more time than it saves (30 s instead of 25).
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    cluster_gate_firewalls: "{{ dict(groups['firewalls'] | default([]) | product([{'groups': ['firewalls'], 'address': '', 'checks': ['firewall']}])) }}"
  tasks:
    - name: Check the output format
      ansible.builtin.assert:
        that: check_health_format | default('text') in ['text', 'json']
        fail_msg: "check_health_format: found '{{ check_health_format | default('text') }}', expected text or json; give one of them."
        quiet: true
      run_once: true

    - name: Run the health checks
      ansible.builtin.include_role:
        name: cluster_gate
        tasks_from: gather

    - name: Evaluate the reports
      ansible.builtin.include_role:
        name: cluster_gate
        tasks_from: judge

# The monitors have no login on the firewalls, so they get these results from here.
- name: Publish the state of the firewalls
  hosts: monitors
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Send the metrics to the monitors that answered
      ansible.builtin.include_tasks: tasks/publish-metrics.yml
      vars:
        __publish_name: firewall
        __publish_lines: >-
          {{ cluster_gate_verdict.prometheus.splitlines() | select('match', '(# [A-Z]+ )?ha_mail_firewall_') }}
      when:
        - __monitored
        - groups['firewalls'] | default([]) | length > 0
        - ansible_limit is not defined # a firewall outside the limit would look dead
        - inventory_hostname in cluster_gate_verdict.answered | default([])

- name: Report the result
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __check_health_keys: [healthy, strength, answered, can_lose, why_not, in_use, unwell, holders, active_firewall, problems, evidence]
    __check_health_json: >-
      {{ cluster_gate_verdict | dict2items | selectattr('key', 'in', __check_health_keys) | items2dict
         | to_nice_json(sort_keys=false) }}
    __check_health_may_lose: "{{ check_health_may_lose | default('') }}"
  tasks:
    - name: Write the requested files
      ansible.builtin.copy:
        content: "{{ item.content }}"
        dest: "{{ item.dest }}"
        mode: '0644'
      loop: "{{ __check_health_files | selectattr('dest') }}"
      loop_control:
        label: "{{ item.dest }}"
      vars:
        __check_health_files:
          - {dest: "{{ check_health_prometheus | default('') }}", content: "{{ cluster_gate_verdict.prometheus }}"}
          - {dest: "{{ check_health_json | default('') }}", content: "{{ __check_health_json }}\n"}
      changed_when: false # nothing changes in the cluster

    - name: Show the verdict
      mail.ha.show:
        text: "{{ __check_health_json if check_health_format | default('text') == 'json' else cluster_gate_verdict.text }}"

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data:
          check_health_result:
            healthy: "{{ cluster_gate_verdict.healthy }}"
            strength: "{{ cluster_gate_verdict.strength }}"
            can_lose: "{{ cluster_gate_verdict.can_lose }}"
            problems: "{{ cluster_gate_verdict.problems | length }}"
            first_problem: "{{ cluster_gate_verdict.problems | first | default('') }}"

    - name: Fail unless the cluster is fully redundant, or can lose the given node
      ansible.builtin.assert:
        that: __check_health_may_lose in cluster_gate_verdict.can_lose if __check_health_may_lose else cluster_gate_verdict.healthy
        fail_msg: >-
          {{ 'The cluster cannot do without ' ~ __check_health_may_lose ~ ' now; see above.' if __check_health_may_lose else
             'The cluster is not fully redundant (' ~ cluster_gate_verdict.strength ~ ', ' ~ cluster_gate_verdict.problems | length
             ~ ' problems), first: ' ~ cluster_gate_verdict.problems | first | default('cause unknown') ~ ' See above.' }}
        quiet: true
