DOCUMENTATION:
  name: configuration_checksum
  short_description: Tell whether nodes have the configuration of this checkout
  version_added: 0.13.0
  author: ha-mail
  description:
    - One checksum over the names and contents of all files in some folders, without secrets, caches and documentation.
    - Where the folders lie does not matter.
  options:
    _input:
      description: The folders. For a file, the folder that it lies in.
      type: list
      elements: path
      required: true

EXAMPLES: |
  checksum: "{{ [playbook_dir, playbook_dir ~ '/../roles'] | mail.ha.configuration_checksum }}"

RETURN:
  _value:
    description: The checksum, in hexadecimal.
    type: str
