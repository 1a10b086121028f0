DOCUMENTATION:
  name: objectives_table
  short_description: Write objectives and timers as a Markdown table
  version_added: 0.2.0
  author: ha-mail
  description: One row for each failure and service, with the parts of its longest time. A table of the timers follows.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: What the filter P(mail.ha.objectives#filter) returns.
      type: dict
      required: true

EXAMPLES: |
  msg: "{{ {} | mail.ha.objectives | mail.ha.objectives_table }}"

RETURN:
  _value:
    description: Lines of Markdown.
    type: list
    elements: str
