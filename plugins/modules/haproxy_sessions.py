#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""End what one load balancer still has running on a server that is about to go."""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: haproxy_sessions
short_description: End the sessions of a server on one HAProxy
version_added: 0.13.0
description:
  - Gives sessions time to end by themselves, and ends those that are left. IMAP sessions last for hours otherwise.
  - Their clients connect anew, and get another server if this one takes no new sessions; see to that first (M(mail.ha.node_maintenance)).
options:
  server:
    description: Name of the server, as in the configuration of HAProxy. It must exist in each service.
    type: str
    required: true
  patience:
    description: Seconds for which sessions may end by themselves.
    type: float
    default: 0
  socket:
    description: Admin socket of HAProxy.
    type: path
    default: /run/haproxy/admin.sock
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Does not wait, and reports what would be ended.
  diff_mode:
    details: See RV(ended).
  platform:
    details: HAProxy 3.0.
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.posix
seealso:
  - module: mail.ha.haproxy_server
'''

EXAMPLES = r'''
- name: End the sessions of mail1 that are still there after 20 seconds
  mail.ha.haproxy_sessions:
    server: mail1
    patience: 20
'''

RETURN = r'''
ended:
  description: Number of sessions that were ended, or would be, by service.
  returned: success
  type: dict
  sample: {imaps: 12}
waited:
  description: Seconds for which sessions could end by themselves.
  returned: success
  type: float
  sample: 20.0
'''

import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._health import haproxy

POLL = 0.5  # seconds between two looks
GONE = 5  # seconds in which those that were ended have to be gone


class Sessions:
    """Those of one server; ``ask(command)`` is haproxy.ask over the socket or a stand-in, and likewise ``clock`` and ``sleep``."""

    def __init__(
        self,
        server: str,
        ask: t.Callable[[str], str],
        clock: t.Callable[[], float] = time.monotonic,
        sleep: t.Callable[[float], None] = time.sleep,
    ) -> None:
        self.server, self.ask, self.clock, self.sleep = server, ask, clock, sleep

    def left(self) -> dict[str, int]:
        """How many there are, by service."""
        found = haproxy.servers(self.ask('show stat'), self.ask('show servers state'))
        return {
            entry['backend']: entry['sessions']
            for entry in haproxy.select(found, [self.server], [])
            if entry['sessions']
        }

    def wait(self, seconds: float) -> tuple[dict[str, int], float]:
        """Wait until none is left, or the time is over; what is left then, and the seconds that it took."""
        start = self.clock()
        while (left := self.left()) and self.clock() - start < seconds:
            self.sleep(POLL)
        return left, round(self.clock() - start, 1)

    def end(self, patience: float, check_mode: bool) -> dict[str, t.Any]:
        """End them. Returns the module's answer; raises HaproxyError."""
        ended, waited = self.wait(0 if check_mode else patience)
        if ended and not check_mode:
            for backend in ended:
                answer = self.ask(f'shutdown sessions server {backend}/{self.server}').strip()
                if answer:
                    raise haproxy.HaproxyError(
                        f'HAProxy answered "{answer}" when it was to end the sessions of {backend}/{self.server}.'
                    )
            left = self.wait(GONE)[0]
            if left:
                raise haproxy.HaproxyError(
                    f'{self.server} still has sessions that were to end {GONE} s ago: '
                    f"{', '.join(f'{backend} {count}' for backend, count in left.items())}. "
                    'Look whether it gets new ones; it should be in maintenance.'
                )
        return {'changed': bool(ended), 'ended': ended, 'waited': waited}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            'server': {'type': 'str', 'required': True},
            'patience': {'type': 'float', 'default': 0},
            'socket': {'type': 'path', 'default': haproxy.SOCKET},
        },
        supports_check_mode=True,
    )
    sessions = Sessions(module.params['server'], lambda command: haproxy.ask(command, module.params['socket']))
    try:
        answer = sessions.end(module.params['patience'], module.check_mode)
    except haproxy.HaproxyError as error:
        module.fail_json(msg=str(error))
    module.exit_json(**answer)


if __name__ == '__main__':
    main()
