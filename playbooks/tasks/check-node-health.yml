# Runs the health checks of this node in one call. A failed check is only a warning, because its cause may be another
# node, maintenance, or a daemon that is still starting. The health tasks of __site_skipped_roles then wait and decide.
- name: Check this node
  block:
    - name: Run the node's health checks
      mail.ha.node_report_info:
        round: site
        checks: "{{ ['node'] + cluster_gate_checks | list }}"
        commands: >-
          {{ cluster_gate_commands
             + __site_skipped_roles | select('in', __role_commands) | map('extract', __role_commands) | flatten }}
        questions: "{{ cluster_gate_checks }}"
        deadline: "{{ cluster_gate_timeout | default(60) | int * 3 // 4 }}"
      timeout: "{{ cluster_gate_timeout | default(60) }}"
      register: __node_health
      vars:
        __node_host: "{{ '[' ~ mail_address ~ ']' if ':' in mail_address else mail_address }}"
        # Nodes have no curl.
        __get_status: >-
          exec 3<>"/dev/tcp/$0/$1" && printf 'GET /status HTTP/1.0\r\n\r\n' >&3 && grep -c '^HTTP/1.. 200' <&3
        __get_metrics: >-
          cd /etc/ha-mail/tls && printf 'GET /metrics HTTP/1.0\r\n\r\n'
          | openssl s_client -quiet -verify_quiet -verify_return_error -CAfile ca.crt -cert node.crt -key node.key
          -connect "$0" | grep -c '^HTTP/1.. 200'
        # What a role's health tasks verify, and neither the cluster's checks nor the state of its units show.
        __role_commands:
          monitoring:
            - name: Prometheus
              argv: [promtool, query, instant, --http.config.file=/etc/ha-mail/monitoring/client.yml,
                     "https://{{ __node_host }}:{{ mail_ports.prometheus }}", time()]
            - name: Alertmanager
              argv: [amtool, cluster, show]
            - name: current verdict
              argv: [find, /run/ha-mail-metrics/verdict.prom, -mmin, '-1']
              expected: /run/ha-mail-metrics/verdict.prom
          node_agent:
            - name: node agent
              argv: [bash, -c, "{{ __get_status }}", "{{ node_agent_address }}", "{{ node_agent_port | string }}"]
          node_monitor:
            - name: node exporter
              argv: [sh, -c, "{{ __get_metrics }}", "{{ __node_host }}:{{ mail_ports.node_exporter }}"]
            - name: health daemon
              argv: [sh, -c, "{{ __get_metrics }}", "{{ __node_host }}:{{ mail_ports.node_monitor }}"]
          resolver:
            - name: resolver
              argv: [bash, -c, ": </dev/tcp/127.0.0.1/53"]
          site_agent:
            - name: active site and quorum
              argv: [sh, -c, '/usr/local/lib/ha-mail/site status --json | grep -v "$0" | grep -c "$1"',
                     '"quorum": false', '"active": "[^"]']
  rescue:
    - name: Save the error in place of a report
      ansible.builtin.set_fact:
        __node_health:
          problems: ["The checks could not run: {{ ansible_failed_result.msg | default('no message') }}"]

- name: Show the result of the health checks
  mail.ha.show:
    text: >-
      {{ ['WARNING: health checks fail on ' ~ inventory_hostname ~ '; mail.ha.check_health shows the whole cluster.']
         + __node_health.problems | map('indent', 2, true) | list
         if __node_health.problems else 'All health checks passed on ' ~ inventory_hostname ~ '.' }}

- name: Wait until the skipped roles are healthy
  ansible.builtin.include_role:
    name: "{{ __skipped_role }}"
    tasks_from: health
  # The witness's check needs the other site, and a run must succeed without it. The role has already warned.
  loop: "{{ __site_skipped_roles | reject('eq', 'witness') | list if __node_health.problems else [] }}"
  loop_control:
    loop_var: __skipped_role
