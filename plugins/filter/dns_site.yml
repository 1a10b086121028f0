DOCUMENTATION:
  name: dns_site
  short_description: Describe what a site's DNS records follow from
  version_added: 1.2.0
  author: ha-mail
  description: >-
    Finds the public and outgoing addresses of any layout. The result holds public keys only.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: The facts that C(wiring/dns.yml) collects.
      type: dict
      required: true
    groups:
      description: The groups of the inventory.
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true

EXAMPLES: |
  result: "{{ __dns_facts | mail.ha.dns_site(groups, hostvars) }}"

RETURN:
  _value:
    description: The fields of C(Site) in C(module_utils/_dns/records.py).
    type: dict
