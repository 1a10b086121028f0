# Checks that nodes which should be the same still are. Compares the running state: versions, effective configuration, answers of lookup
# tables, served certificates, kernel settings, clocks. Names the node that differs; changes nothing. Fails on a difference, and on a node
# that does not answer. Each role lists what is compared (playbooks/group_vars/all/wiring, __ROLE_registers).
#   -e check_drift_format=json               the whole report as JSON
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Read the state of every node
  # Includes localhost, so that the play does not end when no node can be reached.
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  tasks:
    - name: Refuse a format that does not exist
      ansible.builtin.assert:
        that: check_drift_format | default('text') in ['text', 'json']
        quiet: true
        fail_msg: "check_drift_format: found '{{ check_drift_format | default('text') }}', expected text or json; give one of them."
      run_once: true

    - name: Determine which nodes to compare
      ansible.builtin.set_fact:
        __check_drift_groups: "{{ __registers | mail.ha.drift_groups(groups) }}"
      run_once: true

    - name: Read the settings that must match within each group of this node
      mail.ha.twin_state_info:
      args: "{{ __registers | mail.ha.registered('drift', [item]) | combine({'seal_key': directory_reader_password}) }}"
      loop: "{{ __check_drift_groups | dict2items | selectattr('value', 'contains', inventory_hostname) | map(attribute='key') }}"
      loop_control:
        break_when: check_drift is unreachable
      environment:
        PGPORT: "{{ mail_ports.postgresql | default(5432) | string }}"
      register: check_drift

- name: Compare the nodes
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __check_drift_domain: "{{ hostvars[groups['all'][0]].mail_internal_domain }}"
  tasks:
    # Saved as a fact, because a variable would be calculated again at every use.
    - name: Compare the nodes
      ansible.builtin.set_fact:
        __check_drift: "{{ __check_drift_groups | mail.ha.drift_report(hostvars, __check_drift_domain, 'check_drift') }}"

    - name: Show the differences
      mail.ha.show:
        text: >-
          {{ __check_drift | dict2items | rejectattr('key', 'equalto', 'text') | items2dict
             if check_drift_format | default('text') == 'json' else __check_drift.text }}

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data:
          check_drift_result:
            healthy: "{{ __check_drift_told | length == 0 }}"
            problems: "{{ __check_drift_told | length }}"
            first_problem: "{{ __check_drift_told | first | default('') }}"
      vars:
        __check_drift_told: "{{ __check_drift.problems + __check_drift.differences | map(attribute='message') | unique }}"

    - name: Fail on differences and on missing answers
      ansible.builtin.assert:
        that: (__check_drift.differences + __check_drift.problems) | length == 0
        quiet: true
        fail_msg: Not all nodes that should be alike are; see above.
