# Only this monitor, so that the role also succeeds while a peer or a node is down.
- name: Check the daemons
  block:
    - name: Wait for Prometheus, Alertmanager and a current verdict
      ansible.builtin.command:
        argv: "{{ item.argv }}"
      loop:
        - unit: prometheus
          argv: [promtool, query, instant, "--http.config.file={{ __monitoring_directory }}/client.yml",
                 "{{ __monitoring_prometheus_url }}", time()]
        - unit: prometheus-alertmanager
          argv: [amtool, cluster, show]
        - unit: ha-mail-verdict
          argv: [find, /run/ha-mail-metrics/verdict.prom, -mmin, '-1']
      loop_control:
        label: "{{ item.unit }}"
      register: __monitoring_answers
      until: __monitoring_answers.rc == 0 and __monitoring_answers.stdout | length > 0
      retries: 30
      delay: 2
      changed_when: false
  rescue:
    - name: Name the daemons that do not work
      ansible.builtin.fail:
        msg: >-
          Found no answer from {{ __monitoring_silent | join(', ') }} on {{ inventory_hostname }}, expected one within
          a minute. Look at: journalctl -u {{ __monitoring_silent | join(' -u ') }}
      vars:
        __monitoring_silent: "{{ __monitoring_answers.results | select('failed') | map(attribute='item.unit') }}"
