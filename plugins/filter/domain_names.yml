DOCUMENTATION:
  name: domain_names
  short_description: List the domains that take mail
  version_added: 1.2.0
  author: ha-mail
  description: >-
    Leaves out domains that are absent or disabled.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: The domains, as in C(mail_domains).
      type: list
      required: true

EXAMPLES: |
  result: "{{ mail_domains | mail.ha.domain_names }}"

RETURN:
  _value:
    description: Sorted names in their canonical spelling.
    type: list
