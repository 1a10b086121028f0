DOCUMENTATION:
  name: password_files
  short_description: Say in which file the generated password of each account is
  version_added: 0.13.0
  author: ha-mail
  description:
    - Each has a file with the name of its address. That of a renamed account has the old address until somebody renames the file.
    - Accounts with C(password) or C(password_hash), and those with C(state=absent), have none.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: present, make
  options:
    _input:
      description: List of accounts.
      type: list
      elements: dict
      required: true
    present:
      description: Names of the files that there are.
      type: list
      elements: str
      required: true
    make:
      description: Whether to name files as well that are still to be made.
      type: bool
      default: true
    exempt:
      description: Addresses of accounts that get no generated password, because they have one from elsewhere.
      type: list
      elements: str

EXAMPLES: |
  files: "{{ [{'address': 'smith@example.org', 'renamed_from': 'anna@example.org'}] | mail.ha.password_files(['anna@example.org']) }}"

RETURN:
  _value:
    description: Names of files by address.
    type: dict
