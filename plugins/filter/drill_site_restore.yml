DOCUMENTATION:
  name: drill_site_restore
  short_description: List the commands that restore two sites after a drill
  version_added: 1.2.0
  author: ha-mail
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  description:
    - Each command comes with the case in which it is needed.
  positional: own, sources, line, ledger, prober
  options:
    _input:
      description: C(mail_sites).
      type: list
      elements: dict
      required: true
    own:
      description: The site of this run's inventory.
      type: str
      required: true
    sources:
      description: The sources of that inventory.
      type: list
      elements: str
      required: true
    line:
      description: The command that restores the line between the sites, or an empty text.
      type: str
      required: true
    ledger:
      description: The name of the ledger that may be running.
      type: str
      required: true
    prober:
      description: The host of that ledger.
      type: str
      required: true

EXAMPLES: |
  lines: "{{ mail_sites | mail.ha.drill_site_restore('site_a', ansible_inventory_sources, '', 'drill-7', 'ops1') }}"

RETURN:
  _value:
    description: Lines of text.
    type: list
    elements: str
