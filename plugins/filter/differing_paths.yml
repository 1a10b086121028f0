DOCUMENTATION:
  name: differing_paths
  short_description: List the keys in which two nested dictionaries differ
  version_added: 1.4.0
  author: ha-mail
  description:
    - A key differs if only one side has it, or if its values are unequal. Lists are compared as a whole.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: found
  options:
    _input:
      description: The wanted settings.
      type: dict
      required: true
    found:
      description: The current settings.
      type: dict
      required: true

EXAMPLES: |
  paths: "{{ {'parameters': {'jit': 'off'} } | mail.ha.differing_paths({'parameters': {} }) }}" # [parameters.jit]

RETURN:
  _value:
    description: Sorted paths, with dots between their keys. Empty if the dictionaries are equal.
    type: list
    elements: str
