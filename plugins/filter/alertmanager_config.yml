DOCUMENTATION:
  name: alertmanager_config
  short_description: Build Alertmanager's configuration from a site's receivers
  version_added: 1.0.0
  author: ha-mail
  description:
    - Routes with escalation delays, routes for test pages, the dead man's switch and inhibition.
    - Test pages need Alertmanager's option C(--enable-feature=receiver-name-in-metrics).
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: heartbeat_url, status_url
  options:
    _input:
      description: C(mail_alert_receivers), as accepted by the inventory check.
      type: list
      elements: dict
      required: true
    heartbeat_url:
      description: URL of the dead man's switch, or empty.
      type: str
      default: ''
    status_url:
      description: URL of the status page that notifications link to, or empty.
      type: str
      default: ''

EXAMPLES: |
  content: "{{ mail_alert_receivers | mail.ha.alertmanager_config(mail_alert_heartbeat_url) | to_nice_yaml }}"

RETURN:
  _value:
    description: The content of alertmanager.yml. It contains secrets.
    type: dict
