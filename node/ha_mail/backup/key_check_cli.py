"""backup-check-key FILE: exit with 1 unless the key in FILE opens the existing backup repositories. Run it as root."""

import os
import pathlib
import pwd
import sys

from ha_mail.backup import archive, key_check
from ha_mail.transfer import settings


def main() -> str | None:
    """The refusal, if there is one."""
    if len(sys.argv) != 2:
        return __doc__
    key, installed = pathlib.Path(sys.argv[1]).read_bytes(), pathlib.Path(archive.KEY)
    replaces = installed.exists() and installed.read_bytes().strip() not in (b"", key.strip())
    # Remote repositories know only this user's SSH key.
    user = pwd.getpwnam("ha-mail-backup")
    os.initgroups(user.pw_name, user.pw_gid)
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
    os.chdir("/")
    os.environ["HOME"] = user.pw_dir
    return key_check.refusal(settings.read(), key, replaces=replaces) or None
