DOCUMENTATION:
  name: only_keys
  short_description: Keep only some keys of dictionaries
  version_added: 0.12.0
  author: ha-mail
  description:
    - Use it for variables of roles, because their argument specs refuse unknown keys.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: keys
  options:
    _input:
      description: Dictionaries.
      type: list
      elements: dict
      required: true
    keys:
      description: Names of the keys to keep, each as a separate argument.
      type: list
      elements: str
      required: true

EXAMPLES: |
  postfix_services: "{{ __services | mail.ha.only_keys('name', 'protocol', 'tls') }}"

RETURN:
  _value:
    description: The dictionaries with these keys, as far as they have them.
    type: list
    elements: dict
