- name: The drill has left a verdict on both runs
  hosts: localhost
  gather_facts: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __verify_place: "{{ playbook_dir }}/../../.cache/drills"
    __verify_result: "{{ lookup('ansible.builtin.file', __verify_place ~ '/history.jsonl').splitlines() | last | from_json }}"
    __verify_evidence: "{{ __verify_place }}/{{ __verify_result.name }}"
    __verify_rows: "{{ __verify_result.rows | items2dict(key_name='service', value_name='each') }}"
  tasks:
    - name: Read it
      ansible.builtin.assert:
        that:
          - __verify_result.fault == 'haproxy-frozen' and __verify_result.ok
          - __verify_result.runs == 2 and __verify_result.targets | length == 2
          - __verify_result.lost == 0 and __verify_result.duplicated == 0
          - __verify_rows.values() | map('length') | unique | list == [2]
          # It was broken: a balancer that hangs is noticed after a second at the earliest.
          - __verify_rows.smtp | min > 1
        fail_msg: "{{ __verify_result | to_json }}"

    - name: Look for what proves it
      ansible.builtin.assert:
        that: (__verify_evidence ~ '/' ~ item) is file
        fail_msg: "{{ __verify_evidence }}/{{ item }} is missing"
      loop: [verdict.md, verdict.json, report.html, report.json, ledger.jsonl, events.jsonl, writes, health-before.json, health-run-2.json, health-after.json]

    - name: Check that both monitors were compared with the ledger, for three services in two runs
      ansible.builtin.assert:
        that: __verify_verdict.monitoring | selectattr('reported', 'defined') | length == 12
      vars:
        __verify_verdict: "{{ lookup('ansible.builtin.file', __verify_evidence ~ '/verdict.json') | from_json }}"

    - name: Find both faults and both cures in the time line
      ansible.builtin.assert:
        that: __verify_kinds | select('equalto', item) | length == 2
      vars:
        __verify_kinds: "{{ lookup('ansible.builtin.file', __verify_evidence ~ '/events.jsonl').splitlines() | map('from_json') | map(attribute='kind') }}"
      loop: [fault, heal]

- name: Nothing of it is left on the nodes
  hosts: loadbalancers:mailservers:databases
  gather_facts: false
  tasks:
    - name: Look for its units
      ansible.builtin.find:
        paths: /run/systemd/transient
        patterns: ha-mail-drill*
      register: __verify_units
      failed_when: __verify_units.matched > 0

    - name: Look for its place
      ansible.builtin.stat:
        path: /run/ha-mail-drill
      register: __verify_place_there
      failed_when: __verify_place_there.stat.exists

    - name: Look for its rules
      ansible.builtin.command: nft list tables
      register: __verify_tables
      changed_when: false
      failed_when: __verify_tables.rc != 0 or 'ha_mail_drill' in __verify_tables.stdout

    - name: Look for what other faults leave
      ansible.builtin.script: "{{ playbook_dir }}/../../roles/drill/files/left-behind"
      register: __verify_left
      changed_when: false
      failed_when: __verify_left.rc != 0 or __verify_left.stdout | length > 0

- name: HAProxy runs
  hosts: loadbalancers
  gather_facts: false
  tasks:
    - name: Look for processes that are stopped
      ansible.builtin.command: ps -C haproxy -o stat=
      register: __verify_haproxy
      changed_when: false
      failed_when: __verify_haproxy.stdout_lines | length == 0 or __verify_haproxy.stdout_lines | select('match', 'T') | length > 0
