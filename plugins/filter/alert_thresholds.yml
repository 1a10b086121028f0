DOCUMENTATION:
  name: alert_thresholds
  short_description: Derive the thresholds of the alert rules from the objectives
  version_added: 1.1.0
  author: ha-mail
  description:
    - A service pages after twice its recovery time objective, and never before 30 seconds.
    - docs/runbooks.md names each threshold with its alert.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: overrides
  options:
    _input:
      description: The result of the filter C(mail.ha.objectives).
      type: dict
      required: true
    overrides:
      description: Positive numbers by name of the threshold. An unknown name is an error.
      type: dict

EXAMPLES: |
  monitoring_thresholds: "{{ mail_objectives | mail.ha.objectives | mail.ha.alert_thresholds({'drill_days': 100}) }}"

RETURN:
  _value:
    description: All thresholds by name. The name ends in the unit.
    type: dict
