DOCUMENTATION:
  name: jwk_thumbprint
  short_description: Thumbprint of an ACME account key
  version_added: 1.2.0
  author: ha-mail
  description: Computes the thumbprint of RFC 7638, which is part of the response to an http-01 challenge.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  options:
    _input:
      description: A private ECDSA P-256 key in PEM form.
      type: str
      required: true

EXAMPLES: |
  digest: "{{ lookup('mail.ha.secret', 'example.key', kind='private_key') | mail.ha.jwk_thumbprint }}"

RETURN:
  _value:
    description: The SHA-256 digest in base64url. It is not secret.
    type: str
