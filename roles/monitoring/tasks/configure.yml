- name: Deploy or remove the monitor
  mail.ha.deploy:
    state: "{{ __monitoring_state | default('present') }}"
    removes: /etc/systemd/system/ha-mail-verdict.service
    packages: "{{ monitoring_packages }}"
    programs: [cluster-verdict]
    files:
      # From role certificates, which a run with --tags may have left out. A former monitor loses it.
      - {path: /etc/ha-mail/tls/monitoring-client.key, group: ha-mail-tls-monitoring, mode: '0640'}
      - {path: /etc/systemd/system/, template: '{item}.j2', each: "{{ __monitoring_units }}"}
      - {path: /etc/ha-mail/tls/reload.d/monitoring, src: tls-reload, mode: '0755'}
      - {path: ["{{ __monitoring_directory }}", "{{ __monitoring_directory }}/consoles"], state: directory, purge: true}
      - {path: "{{ __monitoring_directory }}/consoles/", src: consoles/status.html}
      # Not a secret, but the diff of a new monitor would be the whole document.
      - {path: "{{ __monitoring_directory }}/consoles/", template: runbooks.html.j2, secret: true}
      # In this order, because promtool reads the files that prometheus.yml names.
      - <<: &configuration {path: "{{ __monitoring_directory }}/", group: prometheus, mode: '0640'}
        template: password.j2
        secret: true
      - {<<: *configuration, template: web.yml.j2, secret: true, validate: promtool check web-config %s}
      - {<<: *configuration, template: [client.yml.j2, cluster.yml.j2, verdict.json.j2], secret: false}
      - {<<: *configuration, template: rules.yml.j2, secret: false, validate: promtool check rules %s}
      - {<<: *configuration, template: prometheus.yml.j2, secret: false, validate: promtool check config %s}
      - {<<: *configuration, template: alertmanager.yml.j2, secret: true, validate: amtool check-config %s}
      - {path: /etc/prometheus/, template: amtool.yml.j2}
      # The time until the first drill, and until the first site drill, counts from now.
      - path: "{{ __monitoring_data }}/node-exporter/ha-mail-drill.prom"
        state: "{{ 'absent' if __monitoring_removing or not monitoring_drills_expected | bool else 'present' }}"
        content: "ha_mail_drill_last_success_timestamp_seconds {{ now().timestamp() | int }}\n"
        force: false
      - path: "{{ __monitoring_data }}/node-exporter/ha-mail-site-monitored.prom"
        content: "ha_mail_site_monitored_since_timestamp_seconds {{ now().timestamp() | int }}\n"
        force: false
        when: "{{ __monitoring_removing or 'site' in monitoring_rules }}"
      - path: "{{ __monitoring_data }}/node-exporter/ha-mail-firewall.prom"
        state: absent
        when: "{{ __monitoring_removing or not monitoring_firewalls }}"
      - path: [/run/ha-mail-metrics/verdict.prom, /var/lib/ha-mail-verdict]
        state: absent
        purge: true
        when: "{{ __monitoring_removing }}"
    # web.yml, the password and the consoles are read for each request.
    units:
      - name: prometheus.service
        restart_on: [/etc/systemd/system/prometheus.service]
        reload_on: ["{{ __monitoring_directory }}/prometheus.yml", "{{ __monitoring_directory }}/rules.yml"]
      - name: prometheus-alertmanager.service
        restart_on: [/etc/systemd/system/prometheus-alertmanager.service, "{{ __monitoring_directory }}/cluster.yml"]
        reload_on: ["{{ __monitoring_directory }}/alertmanager.yml"]
      - name: ha-mail-verdict.service
        restart_on:
          - /etc/systemd/system/ha-mail-verdict.service
          - /usr/local/lib/ha-mail/cluster-verdict
          - "{{ __monitoring_directory }}/verdict.json"
