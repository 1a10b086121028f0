DOCUMENTATION:
  name: runbooks_html
  short_description: Convert the runbooks to HTML
  version_added: 1.0.0
  author: ha-mail
  description:
    - Headings get the anchors that alerts link to. Links to other documents become their paths in the collection.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: The text of docs/runbooks.md.
      type: str
      required: true

EXAMPLES: |
  content: "{{ '### SeatDown' | mail.ha.runbooks_html }}"

RETURN:
  _value:
    description: An HTML fragment that is safe in a console template of Prometheus.
    type: str
