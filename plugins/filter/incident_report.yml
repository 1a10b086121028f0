DOCUMENTATION:
  name: incident_report
  short_description: Draft a postmortem from the evidence of all hosts
  version_added: 1.1.0
  author: ha-mail
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  description:
    - Builds one timeline, and lists the evidence that is missing.
  positional: times, monitored, contacts
  options:
    _input:
      description: For each host, the result of M(mail.ha.incident_evidence_info), or of journalctl on a firewall.
      type: dict
      required: true
    times:
      description: The result of P(mail.ha.incident_period#filter).
      type: dict
      required: true
    monitored:
      description: Whether the site has monitoring.
      type: bool
      required: true
    contacts:
      description: People with C(name), C(role), C(phone) and C(email).
      type: list
      elements: dict
      required: true

EXAMPLES: |
  report: "{{ {'mail1': evidence} | mail.ha.incident_report(period, true, mail_contacts) }}"

RETURN:
  _value:
    description: The draft in C(markdown), and lines for a terminal in C(summary).
    type: dict
