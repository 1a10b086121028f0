- name: Check each monitor
  hosts: monitors
  gather_facts: false
  vars:
    __verify_monitoring_prometheus: https://{{ mail_address }}:{{ mail_ports.prometheus }}
    __verify_monitoring_alertmanager: https://{{ mail_address }}:{{ mail_ports.alertmanager }}
    __verify_monitoring_urls:
      - "{{ __verify_monitoring_prometheus }}/consoles/status.html"
      - "{{ __verify_monitoring_prometheus }}/federate?match[]=up"
      - "{{ __verify_monitoring_alertmanager }}/api/v2/silences"
    __verify_monitoring_targets: >-
      {{ 2 * monitoring_nodes | length + 2 * monitoring_monitors | length + monitoring_jobs.values() | flatten | length }}
  module_defaults:
    ansible.builtin.uri:
      ca_path: /etc/ha-mail/tls/ca.crt
      use_proxy: false
  tasks:
    - name: Wait until all targets are up, the cluster is healthy and the Alertmanagers have joined
      ansible.builtin.command:
        argv: [promtool, query, instant, --http.config.file=/etc/ha-mail/monitoring/client.yml,
               "{{ __verify_monitoring_prometheus }}", "{{ item }}"]
      loop:
        - sum(up) == {{ __verify_monitoring_targets }}
        - sum(ha_mail_healthy) == 1 # 2 would include the verdict of the other monitor
        - max(node_textfile_scrape_error) == 0
        - min(alertmanager_cluster_members) == {{ monitoring_monitors | length }}
        - sum(prometheus_rule_evaluation_failures_total) == 0
      register: __verify_monitoring_query
      until: "'=>' in __verify_monitoring_query.stdout"
      retries: 40
      delay: 3
      changed_when: false

    - name: Wait for the heartbeat in Alertmanager
      ansible.builtin.command: amtool alert query alertname=Heartbeat
      register: __verify_monitoring_alerts
      until: "'Heartbeat' in __verify_monitoring_alerts.stdout"
      retries: 30
      delay: 3
      changed_when: false

    - name: Expect the screen of the health check
      ansible.builtin.command: /usr/local/lib/ha-mail/cluster-verdict status
      register: __verify_monitoring_status
      failed_when: __verify_monitoring_status.stdout is not match('FULL STRENGTH')
      changed_when: false

    - name: Expect access with the password
      ansible.builtin.uri:
        url: "{{ item }}"
        url_username: admin
        url_password: "{{ monitoring_password }}"
        force_basic_auth: true
      loop: "{{ __verify_monitoring_urls }}"

    - name: Expect no access without credentials
      ansible.builtin.uri:
        url: "{{ item }}"
        status_code: 401
      loop: "{{ __verify_monitoring_urls }}"

    - name: Apply the role with an invalid retention
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: monitoring
          vars:
            monitoring_retention_days: a month
      rescue:
        - name: Note the error
          ansible.builtin.set_fact:
            __verify_monitoring_error: "{{ ansible_failed_result.argument_errors | join }}"

    - name: Expect the message
      ansible.builtin.assert:
        that: __verify_monitoring_error is search("'monitoring_retention_days' is of type .* unable to convert to int")
