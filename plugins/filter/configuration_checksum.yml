DOCUMENTATION:
  name: configuration_checksum
  short_description: Calculate one checksum over the files in some folders
  version_added: 0.13.0
  author: ha-mail
  description:
    - One checksum over the names and contents of all files in some folders, without secrets, caches and documentation.
    - Where the folders lie does not matter.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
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
