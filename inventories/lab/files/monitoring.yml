# The lab with monitoring, and a mail server as the second monitor. See fourth-mailserver.yml.
all:
  vars:
    mail_monitoring: true
    # tests/e2e/outside/alert_receiver.py
    mail_alert_receivers:
      - {name: on-call, type: webhook, levels: [page, ticket, note], url: "http://{{ lab_management_prefix }}.41:8099/"}
    mail_alert_heartbeat_url: "http://{{ lab_management_prefix }}.41:8099/"
  children:
    monitors:
      hosts: {mail3: {}}
