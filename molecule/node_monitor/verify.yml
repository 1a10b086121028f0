- name: Check what each node serves to a monitor
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  vars:
    __verify_health: https://{{ mail_address }}:{{ mail_ports.node_monitor }}
    __verify_exporter: https://{{ mail_address }}:{{ mail_ports.node_exporter }}
  tasks:
    - name: Query with the monitor's certificate
      delegate_to: "{{ groups['monitors'] | first }}"
      module_defaults:
        ansible.builtin.uri:
          ca_path: /etc/ha-mail/tls/ca.crt
          client_cert: /etc/ha-mail/tls/node.crt
          client_key: /etc/ha-mail/tls/node.key
          return_content: true
      block:
        - name: Wait for an answer from every check of check-health.yml
          ansible.builtin.uri:
            url: "{{ __verify_health }}/report"
          register: __verify_report
          until:
            - __verify_report.json.checks | default({}) | sort == cluster_gate_nodes[inventory_hostname].checks | sort
            - __verify_report.json.checks.values() | selectattr('failed', 'defined') | list == []
            - __verify_report.json.checks.node.problems == []
          retries: 20
          delay: 5

        - name: Expect a count of the pending security updates
          ansible.builtin.uri:
            url: "{{ __verify_health }}/metrics"
          register: __verify_updates
          until: __verify_updates.content is search('(?m)^ha_mail_security_updates_pending ')
          retries: 50
          delay: 5

        - name: Expect the metrics of each local daemon
          ansible.builtin.uri:
            url: "{{ __verify_health }}/metrics/{{ item.job }}"
          loop: "{{ node_monitor_scrape }}"
          register: __verify_passed
          failed_when: "'# TYPE' not in __verify_passed.content"

        - name: Expect restart counters of our units only, and readable text files
          ansible.builtin.uri:
            url: "{{ __verify_exporter }}/metrics"
          register: __verify_machine
          failed_when: >-
            'node_systemd_service_restart_total{name="ha-mail-health.service"}' not in __verify_machine.content
            or 'systemd-journald.service"' in __verify_machine.content
            or 'node_textfile_scrape_error 0' not in __verify_machine.content

    - name: Expect both daemons to refuse a client without a certificate
      ansible.builtin.uri:
        url: "{{ item }}/metrics"
        ca_path: /etc/ha-mail/tls/ca.crt
      loop: ["{{ __verify_health }}", "{{ __verify_exporter }}"]
      register: __verify_refused
      failed_when: __verify_refused.msg is not search('CERTIFICATE_REQUIRED|reset by peer|EOF|Broken pipe')

- name: Check that successful probes stay out of the journal
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Connect as a client, and read the journal after a round of probes
      ansible.builtin.shell:
        cmd: |
          set -e
          since=$(date +%s)
          for seat in {{ mail_seats | map(attribute='address') | join(' ') }}; do
              : <>/dev/tcp/$seat/{{ mail_ports.imaps }}
          done
          sleep 20
          journalctl --unit=dovecot --unit=postfix --output=cat --since=@$since
        executable: /bin/bash
      changed_when: false
      register: __verify_journal
      failed_when: >-
        'imap-login: Login aborted' not in __verify_journal.stdout
        or __verify_journal.stdout is search('(Logged in|Started proxying).*@probe[.]|mail=1 quit=1')

- name: Check that successful probes stay out of the load balancers' journal
  hosts: loadbalancers
  gather_facts: false
  tasks:
    - name: Read the journal after a round of probes
      ansible.builtin.shell:
        cmd: since=$(date +%s); sleep 20; journalctl --unit=haproxy --output=cat --since=@$since
      changed_when: false
      register: __verify_journal
      # A few may end with a reset, and are rightly logged.
      failed_when: __verify_journal.stdout_lines | select('match', __verify_from_probers) | length > 3
      vars:
        __verify_from_probers: "({{ node_monitor_probers | map('regex_escape') | join('|') }}):"
