- name: Deploy or remove the exporter and the health daemon
  mail.ha.deploy:
    state: "{{ __node_monitor_state | default('present') }}"
    removes: /etc/ha-mail/node-monitor.json
    packages: "{{ __node_monitor_packages }}"
    groups: [{name: ha-mail-metrics}]
    programs: [node-monitor]
    files:
      # From role certificates, which a run with --tags may have left out.
      - {path: /etc/ha-mail/tls/monitoring.key, group: ha-mail-tls-monitoring, mode: '0640', keep: true}
      # The environment of a check may contain a password.
      - {path: /etc/ha-mail/, template: node-monitor.json.j2, mode: '0600', secret: true}
      - {path: /etc/ha-mail/, template: node-exporter.yml.j2}
      - {path: /etc/tmpfiles.d/ha-mail-metrics.conf, template: tmpfiles.conf.j2}
      # The exporter's unit replaces Debian's, which listens on all addresses without TLS.
      - {path: /etc/systemd/system/, template: [prometheus-node-exporter.service.j2, ha-mail-health.service.j2]}
      # systemd applies these at its reload, so no daemon needs a restart.
      - path: /etc/systemd/system/{item}.service.d/ha-mail-probes.conf
        template: probe-log-filter.conf.j2
        each: "{{ ['dovecot', 'postfix', 'haproxy'] if __node_monitor_removing else __node_monitor_probed_units }}"
        when: "{{ __node_monitor_removing or node_monitor_probers | length > 0 }}"
      # From before_packages.yml.
      - {path: /etc/systemd/system/prometheus-node-exporter.service.d/ha-mail-new.conf, state: absent, prune: true}
    units:
      - name: prometheus-node-exporter.service
        restart_on:
          - /etc/ha-mail/node-exporter.yml
          - /etc/systemd/system/prometheus-node-exporter.service
          - /etc/tmpfiles.d/ha-mail-metrics.conf
      - name: ha-mail-health.service
        restart_on:
          - /etc/ha-mail/node-monitor.json
          - /etc/ha-mail/tls/ca.crt
          - /etc/systemd/system/ha-mail-health.service
          - /usr/local/lib/ha-mail/node-monitor
