"""Whether rspamd works, for programs that call sendmail and can retry.

sendmail succeeds while rspamd is down, but the message then waits in Postfix's maildrop, where it has no second copy.
"""

import os

from ha_mail import Problem, sockets

SOCKET = "/run/ha-mail-senders"


def require() -> None:
    """Raise Problem if the node has a filter, and that does not answer."""
    if os.path.exists(SOCKET):
        try:
            response = sockets.ask(SOCKET, b'{"ready": true}\n', b"\n", 3)
        except OSError as error:
            raise Problem(f'{SOCKET}: {error}; see "journalctl -u ha-mail-senders"') from error
        if response != b"{}\n":
            raise Problem(f'found {response!r}, expected a working mail filter; see "journalctl -u rspamd"')
