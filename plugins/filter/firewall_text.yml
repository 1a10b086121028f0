DOCUMENTATION:
  name: firewall_text
  short_description: Write the policy of the firewall pair as text
  version_added: 0.3.0
  author: ha-mail
  description:
    - Lists zones, rules with their reasons, translations, and connections that pass no firewall.
  options:
    _input:
      description: What the filter P(mail.ha.firewall_policy#filter) returns.
      type: dict
      required: true

EXAMPLES: |
  msg: "{{ policy | mail.ha.firewall_text }}"

RETURN:
  _value:
    description: Lines of text.
    type: list
    elements: str
