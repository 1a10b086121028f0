DOCUMENTATION:
  name: directory_errors
  short_description: Find mistakes in lists of domains, accounts and aliases
  version_added: 0.1.0
  author: ha-mail
  description:
    - Finds malformed and repeated entries, unknown domains and seats, hashes of unknown schemes, alias loops, and aliases that lead nowhere.
    - The messages never contain a password or a hash.
  positional: seats
  options:
    _input:
      description: Mapping with the lists C(domains), C(accounts) and C(aliases).
      type: dict
      required: true
    seats:
      description: Names of all seats; not checked unless given.
      type: list
      elements: str

EXAMPLES: |
  errors: "{{ {'domains': mail_domains, 'accounts': mail_accounts, 'aliases': mail_aliases} | mail.ha.directory_errors }}"

RETURN:
  _value:
    description: One sentence for each mistake. It begins with the place of the entry.
    type: list
    elements: str
