DOCUMENTATION:
  name: mail_trace
  short_description: Tell the story of each message from what all mailservers know
  version_added: 0.13.0
  author: ha-mail
  description:
    - Joins the lines of all nodes about a message, and says for each recipient what became of it and why. The message with the latest news comes first.
    - If nothing was found, the text says what was searched and what else to try.
  positional: hostvars, registers, search
  options:
    _input:
      description: The mailservers.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    registers:
      description:
        - Names of two variables with results of M(mail.ha.mail_log_info), first those for words, then those for the C(ids) that
          P(mail.ha.mail_trace_question#filter) returned.
      type: list
      elements: str
      required: true
    search:
      description: What was searched, C(words) by name, C(since) when, and the C(limit) of messages.
      type: dict
      required: true

EXAMPLES: |
  trace: "{{ groups['mailservers'] | mail.ha.mail_trace(hostvars, ['found', 'followed'], {'words': {'sender': 'a.test'}, 'since': 'today', 'limit': 20}) }}"

RETURN:
  _value:
    description: C(messages), C(missing) with the reason for each node that did not answer, and C(text) for a terminal.
    type: dict
