#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What waits in Postfix's queue on this node, and for whom."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: postfix_queue_info
short_description: Count the messages in Postfix's queues on a node
version_added: 0.2.0
description:
  - Counts the messages that C(postqueue -j) lists, by queue and by destination. A long queue needs no more memory than a short one.
  - The queue C(corrupt), which C(postqueue) does not list, is counted in the spool directory.
  - A queue that exceeds a limit, and a Postfix that does not run, are listed in RV(problems); the module itself does not fail.
options:
  max_deferred:
    description: Highest number of deferred messages. Without it the number is not checked.
    type: int
  max_age:
    description: Longest wait of a message in seconds, except on hold. Without it the age is not checked.
    type: float
  delivery_socket:
    description: Path of the socket for deliveries to the service's mailboxes. The module uses it to find such deliveries that were put off.
    type: path
  max_undelivered:
    description:
      - Longest wait of a message for a mailbox of the service in seconds. Without it this is not checked.
      - Needs O(delivery_socket).
    type: float
  domains:
    description: Domains of the service. Mail for them does not depend on other servers. It is counted in RV(own).
    type: list
    elements: str
    default: []
    version_added: 0.8.0
  max_waiting:
    description:
      - Longest wait in seconds for any message in the queues C(maildrop) and C(incoming), which are normally empty at once, and for messages to
        O(domains) in all queues but C(hold). Without it this is not checked.
      - Mail for other domains may wait longer in C(active) and C(deferred), because their servers may be slow or down.
      - Deliveries that O(max_undelivered) reports are not reported twice.
    type: float
    version_added: 0.8.0
  max_destinations:
    description: Number of destinations to return, those with the most recipients first.
    type: int
    default: 100
  spool:
    description: Postfix's C(queue_directory).
    type: path
    default: /var/spool/postfix
  timeout:
    description: Time limit of the listing in seconds.
    type: float
    default: 30
author:
  - ha-mail (@ha-mail)
attributes:
  platform:
    details: Postfix 3.1 and newer.
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Check the queue
  mail.ha.postfix_queue_info:
    max_deferred: 100
    max_age: 3600
  register: queue
  failed_when: queue.problems | length > 0

- name: Find mail for our own domains that is not delivered
  mail.ha.postfix_queue_info:
    domains: [example.org, example.net]
    max_waiting: 120
  register: queue
  failed_when: queue.problems | length > 0

- name: Wait until a drained node has passed on all its mail
  mail.ha.postfix_queue_info:
  register: queue
  until: queue.queued == 0
  retries: 60
  delay: 5
'''

RETURN = r'''
problems:
  description: One sentence for each problem; empty without any.
  returned: always
  type: list
  elements: str
  sample: ["the oldest message in the queue deferred has waited for 7200 s, expected at most 3600 s. ..."]
queued:
  description: Messages in all queues but C(corrupt).
  returned: when the queue could be read
  type: int
  sample: 3
queues:
  description: Messages, their size in bytes and the age of the oldest in seconds for each queue; the age is null if the queue is empty.
  returned: when the queue could be read
  type: dict
  sample:
    active: {messages: 0, bytes: 0, oldest: null}
    incoming: {messages: 0, bytes: 0, oldest: null}
    deferred: {messages: 3, bytes: 1200, oldest: 42}
    hold: {messages: 0, bytes: 0, oldest: null}
    maildrop: {messages: 0, bytes: 0, oldest: null}
    corrupt: {messages: 0, bytes: 0, oldest: null}
destinations:
  description:
    - For whom the messages wait, by domain, those with the most recipients first; RV(ignore:oldest) in seconds.
    - RV(ignore:reason) is why the last delivery failed; empty if none was tried.
  returned: when the queue could be read
  type: list
  elements: dict
  sample: [{"domain": "example.com", "recipients": 3, "oldest": 42, "reason": "connect to mx.example.com[192.0.2.9]:25: Connection timed out"}]
undelivered:
  description:
    - Deliveries that were put off at O(delivery_socket), the age of the oldest in seconds, and its reason.
    - Without any, RV(ignore:recipients) is 0 and RV(ignore:oldest) is null.
  returned: when the queue could be read
  type: dict
  sample: {"recipients": 2, "oldest": 95, "reason": "host mail1.example.org[/run/dovecot/lmtp-postfix] said: 451 4.3.0 Temporary internal error"}
own:
  description:
    - Mail that waits for recipients in O(domains), the age of the oldest in seconds, and why it waits. The reason is empty if no delivery has failed since
      the message was last tried.
    - Without any, RV(ignore:recipients) is 0 and RV(ignore:oldest) is null. Mail on hold is not counted.
  returned: when the queue could be read
  type: dict
  sample: {"recipients": 2, "oldest": 95, "reason": "mail transport unavailable"}
  version_added: 0.8.0
destinations_total:
  description: Number of different destinations, also of those not returned.
  returned: when the queue could be read
  type: int
  sample: 1
'''

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._health.checks import end, postfix_queue


def main():
    """Entry point."""
    module = AnsibleModule(argument_spec=postfix_queue.ARGUMENTS, supports_check_mode=True, **postfix_queue.RULES)
    end(module, postfix_queue)


if __name__ == '__main__':
    main()
