DOCUMENTATION:
  name: certificates_due
  short_description: Select the certificates that are due for renewal
  version_added: 0.13.0
  author: ha-mail
  description: Selects the certificates that have expired or expire soon. Fails if one is damaged.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: renew_days
  options:
    _input:
      description: Certificates in PEM form, by file name.
      type: dict
      required: true
    renew_days:
      description: A certificate with fewer days left than this is due.
      type: int
      required: true

EXAMPLES: |
  due: "{{ {'node.crt': lookup('ansible.builtin.file', 'node.crt')} | mail.ha.certificates_due(132) }}"

RETURN:
  _value:
    description: For each file that is due, a text with its name and expiry date.
    type: dict
