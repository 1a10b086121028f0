DOCUMENTATION:
  name: client_services
  short_description: List all client services of a site
  version_added: 0.12.0
  author: ha-mail
  description:
    - Adds the defaults of its protocol to each entry, and leaves out services that are switched off.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: further, off
  options:
    _input:
      description: Entries as in C(mail_services).
      type: list
      elements: dict
      required: true
    further:
      description: More entries, those of the site.
      type: list
      elements: dict
      default: []
    "off":
      description: Names of services that the site does not offer.
      type: list
      elements: str
      default: []

EXAMPLES: |
  __services: "{{ mail_services | mail.ha.client_services(mail_further_services, mail_services_off) }}"

RETURN:
  _value:
    description: The entries, each with C(proxied_port), C(daemon), C(check), C(from), C(limit) and C(check_certificate).
    type: list
    elements: dict
