DOCUMENTATION:
  name: constrained_authority
  short_description: Make a trust anchor for some of a CA's certificates
  version_added: 1.4.0
  author: ha-mail
  description:
    - Copies a CA's certificate, and adds a name constraint (RFC 5280, 4.2.1.10). Go enforces that of a trust anchor.
    - The signature of the copy means nothing.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: domains
  options:
    _input:
      description: The certificate in PEM form.
      type: str
      required: true
    domains:
      description: The domains that all DNS names of a certificate must be in. If empty, the input is returned.
      type: list
      elements: str
      required: true

EXAMPLES: |
  anchor: "{{ lookup('ansible.builtin.file', 'ca.crt') | mail.ha.constrained_authority(['nodes.example.org']) }}"

RETURN:
  _value:
    description: A certificate in PEM form.
    type: str
