"""The old server's SMTP, at port 2525: it stores mail in the Maildirs of the old Dovecot."""

import pathlib
import shutil
import threading
import uuid
from typing import Any

from aiosmtpd.controller import Controller

MAIL = pathlib.Path("/srv/old/mail")


class Handler:
    """For aiosmtpd."""

    async def handle_DATA(self, _server: Any, _session: Any, envelope: Any) -> str:
        """Deliver."""
        maildirs = [MAIL / recipient / "Maildir" for recipient in envelope.rcpt_tos]
        if not all(maildir.is_dir() for maildir in maildirs):
            return "550 5.1.1 No such user on the old server"
        for maildir in maildirs:
            path = maildir / "tmp" / uuid.uuid4().hex
            path.write_bytes(envelope.content.replace(b"\r\n", b"\n"))
            shutil.chown(path, "old", "old")
            path.rename(maildir / "new" / path.name)
        return "250 Stored"


if __name__ == "__main__":
    Controller(Handler(), hostname="0.0.0.0", port=2525, server_hostname="old").start()
    threading.Event().wait()
