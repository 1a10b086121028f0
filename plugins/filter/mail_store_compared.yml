DOCUMENTATION:
  name: mail_store_compared
  short_description: Say whether all copies of the mail hold the same
  version_added: 0.13.0
  author: ha-mail
  description:
    - Judges what C(mail-store-compare) of role C(mail_store) says of each copy, look after look, while mail goes on.
    - Names and sizes are compared first, then what is in the files.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: before, read
  options:
    _input:
      description: What the program wrote, by the name of the copy. Without a copy, the result is the start, with C(arguments) for the first look.
      type: dict
      required: true
    before:
      description: The result for the look before this one.
      type: dict
      required: true
    read:
      description: What has to be the same in the end. V(names) are names and sizes, V(ends) both ends of each file as well, V(all) everything in the files.
      type: str
      choices: [names, ends, all]
      default: ends

EXAMPLES: |
  first: "{{ {} | mail.ha.mail_store_compared({}) }}"
  then: "{{ {'mail1': look1.stdout, 'mail2': look2.stdout} | mail.ha.mail_store_compared(first) }}"

RETURN:
  _value:
    description:
      - C(same), whether the copies hold the same; C(text), how far they are, on one line; C(differences), a sentence for each that lasts.
      - C(arguments) for the next look; C(stuck), how many looks found no progress, and C(waited), over how many seconds.
      - C(bytes), the space that the largest copy takes.
    type: dict
