"""Whether a key may be installed as that of the backup repositories."""

from __future__ import annotations

import tempfile

from ha_mail import Problem
from ha_mail.backup import archive
from ha_mail.transfer.settings import Settings


def refusal(settings: Settings, key: bytes, *, replaces: bool) -> str:
    """Why not, or ''. ``replaces`` says that another key is installed, which would be lost."""
    with tempfile.NamedTemporaryFile() as file:
        file.write(key)
        file.flush()
        options = ["--no-lock", "--no-cache", f"--password-file={file.name}"]
        for place in (None, *settings.places) if archive.exists(settings) else settings.places:
            try:
                archive.restic(settings, "cat", "config", options=options, place=place, seconds=archive.OPEN_SECONDS)
            except archive.Missing:
                continue
            except Problem as problem:
                # A new host cannot reach a remote repository until its SSH key has been authorized there.
                if replaces or place is None or "wrong password" in str(problem):
                    return (
                        "The key backup_archive was not installed, because it must open every backup repository. "
                        f"{str(problem).rstrip('.')}. Restore that file in mail_secrets_dir (docs/secrets.md) or make "
                        "the repository readable, and run mail.ha.site again."
                    )
    return ""
