DOCUMENTATION:
  name: objectives_text
  short_description: Write objectives and timers as text for a terminal
  version_added: 0.12.0
  author: ha-mail
  description: One row for each failure and service, then the parts of the longest times, and the timers.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: What the filter P(mail.ha.objectives#filter) returns.
      type: dict
      required: true

EXAMPLES: |
  - name: Show the objectives of a site
    mail.ha.show:
      text: "{{ mail_objectives | mail.ha.objectives | mail.ha.objectives_text }}"

RETURN:
  _value:
    description: Lines of text.
    type: list
    elements: str
