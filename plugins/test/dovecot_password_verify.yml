DOCUMENTATION:
  name: dovecot_password_verify
  short_description: Check a password against a hash of Dovecot
  version_added: 0.1.0
  author: ha-mail
  description:
    - A damaged hash, or one of an unknown scheme, is an error.
  positional: stored
  options:
    _input:
      description: The password in clear.
      type: str
      required: true
    stored:
      description: C({SCHEME}hash).
      type: str
      required: true

EXAMPLES: |
  still_right: "{{ password is mail.ha.dovecot_password_verify(present_hash) }}"

RETURN:
  _value:
    description: Whether they belong together.
    type: bool
