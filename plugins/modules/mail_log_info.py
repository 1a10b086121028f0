#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a mailserver knows of some messages."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: mail_log_info
short_description: Find messages in the log and in the queue of a mailserver
version_added: 0.13.0
description:
  - Finds messages by O(sender), O(recipient), O(subject) and O(message_id), and returns all lines of the journal about them. A message has to have all
    that are given.
  - Searches for text, not for patterns. Upper and lower case are the same, and a part is enough.
  - The latest messages are found first. The search ends with O(limit) messages or after O(timeout), and needs no more memory for a long journal.
  - The filter P(mail.ha.mail_trace#filter) makes one story of the answers of all mailservers.
options:
  sender:
    description: Sender as the servers tell each other (envelope), or the login with which a message was handed in. V(<>) finds mail without a sender.
    type: str
  recipient:
    description: Recipient as the servers tell each other, before or after aliases.
    type: str
  subject:
    description: Subject, if Postfix logs it (C(header_checks) with C(INFO)). Encoded subjects are decoded.
    type: str
  message_id:
    description: Message-ID, or a queue id of Postfix.
    type: str
  ids:
    description:
      - Message-IDs and sessions of Dovecot, as another mailserver has logged them. Finds what this one did with the same messages.
      - Not together with the other words.
    type: list
    elements: str
    default: []
  known:
    description: Queue ids of this node whose lines are there already, for O(ids).
    type: list
    elements: str
    default: []
  since:
    description: Where the search ends, as C(journalctl) takes it, in UTC unless it names another time zone.
    type: str
    default: 2 days ago
  limit:
    description: Highest number of messages.
    type: int
    default: 20
  timeout:
    description: Time limit of the whole search in seconds.
    type: float
    default: 60
  spool:
    description: Postfix's C(queue_directory).
    type: path
    default: /var/spool/postfix
author:
  - ha-mail (@ha-mail)
attributes:
  platform:
    details: Debian 13 with Postfix and Dovecot that log to the journal.
    platforms: debian
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Find mail from a domain to one person
  mail.ha.mail_log_info:
    sender: example.com
    recipient: anna@example.org
    since: yesterday
  register: found
'''

RETURN = r'''
lines:
  description: Lines of the journal about these messages, with seconds since the epoch.
  returned: always
  type: list
  elements: str
  sample: ["1795557720.104522 postfix/smtpd[811]: 4jYxc83mCkzFKVv: client=mx.example.com[192.0.2.9]"]
queue_ids:
  description: Queue ids of the messages on this node.
  returned: always
  type: list
  elements: str
  sample: [4jYxc83mCkzFKVv]
queue:
  description: Those that are still in the queue, with the time of arrival and of the next try in seconds since the epoch, and why each recipient waits.
  returned: always
  type: dict
  sample:
    4jYxc83mCkzFKVv: {queue: deferred, arrived: 1795557720, next_try: 1795558720, sender: a@example.com, recipients: {b@example.net: timed out}}
more:
  description: Whether there are more messages than O(limit).
  returned: always
  type: bool
  sample: false
subjects:
  description: Whether the log has subjects. Only known after a search for O(subject).
  returned: always
  type: bool
  sample: true
begins:
  description: Time of the first line of the journal in seconds since the epoch, if it begins later than O(since); otherwise null.
  returned: always
  type: float
  sample: 1795550000.5
problems:
  description: One sentence for each reason why the answer may not be complete; empty without any.
  returned: always
  type: list
  elements: str
  sample: []
'''

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._trace.mail_journal import MailJournal
from ansible_collections.mail.ha.plugins.module_utils._trace.node_search import QUEUE, WORDS, answer


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            **{name: {'type': 'str'} for name in WORDS},
            'ids': {'type': 'list', 'elements': 'str', 'default': []},
            'known': {'type': 'list', 'elements': 'str', 'default': []},
            'since': {'type': 'str', 'default': '2 days ago'},
            'limit': {'type': 'int', 'default': 20},
            'timeout': {'type': 'float', 'default': 60},
            'spool': {'type': 'path', 'default': '/var/spool/postfix'},
        },
        required_one_of=[[*WORDS, 'ids']],
        mutually_exclusive=[[name, 'ids'] for name in WORDS],
        supports_check_mode=True,
    )
    parameters = module.params
    try:
        found = answer(
            parameters, MailJournal(parameters['timeout']), lambda: asking.lines(QUEUE, parameters['timeout'], [])
        )
    except asking.NoAnswer as error:
        wrong = (
            f"since: found '{parameters['since']}', expected a time such as '2 days ago', 'yesterday' or '2026-01-31 08:00'; correct it."
            if 'timestamp' in str(error)
            else f'The journal could not be read: {error}.'
        )
        module.fail_json(msg=wrong)
    module.exit_json(changed=False, **found)


if __name__ == '__main__':
    main()
