"""Passwords of the backup repositories. Run it as root.

backup-check-key FILE            exit with 1 unless the password in FILE opens the existing repositories
backup-check-key --add|--remove  have all of them accept or refuse the password on standard input
"""

import os
import pathlib
import pwd
import sys

from ha_mail.backup import archive, key_check, keys
from ha_mail.transfer import settings


def main() -> str | None:
    """The refusal, if there is one."""
    if len(sys.argv) != 2:
        return __doc__
    change = {"--add": keys.add, "--remove": keys.remove}.get(sys.argv[1])
    key, installed = (
        sys.stdin.buffer.read() if change else pathlib.Path(sys.argv[1]).read_bytes(),
        pathlib.Path(archive.KEY),
    )
    if change and not key.strip():
        return "found no password on standard input, expected one."
    replaces = installed.exists() and installed.read_bytes().strip() not in (b"", key.strip())
    # Remote repositories know only this user's SSH key.
    user = pwd.getpwnam("ha-mail-backup")
    os.initgroups(user.pw_name, user.pw_gid)
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
    os.chdir("/")
    os.environ["HOME"] = user.pw_dir
    if change:
        print("".join(f"changed: {name}\n" for name in change(settings.read(), key)), end="")
        return None
    return key_check.refusal(settings.read(), key, replaces=replaces) or None
