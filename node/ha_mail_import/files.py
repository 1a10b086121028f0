"""Serves a Maildir or mbox files by IMAP, with Dovecot. It writes to what it opens, so it gets a copy."""

from __future__ import annotations

import contextlib
import os
import pathlib
import shlex
import shutil
from collections.abc import Iterator

from imapclient import IMAPClient

from ha_mail import Problem
from ha_mail_backup.doveadm import one_line
from ha_mail_import import source
from ha_mail_import.settings import Settings, expand

IMAP = "/usr/lib/dovecot/imap"
# Each is a directory with cur, new and tmp, or with mbox files.
FORMATS = {
    "maildir": "mail_driver = maildir\nnamespace inbox {\n inbox = yes\n separator = .\n}",
    "maildir-fs": "mail_driver = maildir\nmailbox_list_layout = fs",
    "mbox": "mail_driver = mbox\nmail_inbox_path = ~/inbox\nmbox_write_locks = fcntl",
}
CONFIGURATION = """dovecot_config_version = 2.4.1
dovecot_storage_version = 2.4.1
log_path = /dev/stderr
info_log_path = /dev/null
stats_writer_socket_path =
ssl = no
first_valid_uid = 1
mail_home = %{env:HOME}
mail_path = ~/mail
mail_fsync = never
mail_plugins = mail_compress
maildir_broken_filename_sizes = yes
"""
COPY_ATTEMPTS = 3


def _copy_file(origin: str | pathlib.Path, target: str | pathlib.Path) -> None:
    """With its time, which is the date of a message, and not with its mode, which may be read-only."""
    times = os.stat(origin)
    shutil.copyfile(origin, target)
    os.utime(target, ns=(times.st_atime_ns, times.st_mtime_ns))


def _drop_moved(folder: pathlib.Path) -> None:
    """From the copy: a message that moved from new to cur between the two."""
    if (folder / "new").is_dir() and (folder / "cur").is_dir() and (new := set(os.listdir(folder / "new"))):
        for name in new.intersection(name.partition(":")[0] for name in os.listdir(folder / "cur")):
            (folder / "new" / name).unlink()


def _copy_tree(origin: pathlib.Path, target: pathlib.Path) -> None:
    """A server that still runs renames files, so a directory that changes meanwhile is copied again."""
    for _attempt in range(COPY_ATTEMPTS):
        shutil.rmtree(target, ignore_errors=True)
        target.mkdir()
        # new before cur, because messages move that way.
        listed = sorted(os.listdir(origin), reverse=True)
        with contextlib.suppress(FileNotFoundError):
            for name in listed:
                if (origin / name).is_dir():
                    _copy_tree(origin / name, target / name)
                elif (
                    (origin / name).is_file()
                    and not name.startswith(("dovecot.index", "dovecot.list.index"))
                    and not name.endswith(".lock")
                ):
                    _copy_file(origin / name, target / name)
            if set(listed) == set(os.listdir(origin)):
                _drop_moved(target)
                return
    raise Problem(f"{origin} keeps changing while it is copied. Import from a snapshot of it, or by IMAP.")


def _copy(settings: Settings, address: str, home: pathlib.Path) -> None:
    origin, inbox = pathlib.Path(expand(settings.path, address)), pathlib.Path(expand(settings.inbox_path, address))
    if settings.format != "mbox":
        if not {"cur", "new"} & set(os.listdir(origin)):
            raise Problem(f"{origin} has neither cur nor new, expected a Maildir. Correct mail_import.path.")
        _copy_tree(origin, home / "mail")
    elif origin.is_file():
        _copy_file(origin, home / "inbox")
    else:
        _copy_tree(origin, home / "mail")
        if settings.inbox_path:
            _copy_file(inbox, home / "inbox")
        elif found := [path for path in (home / "mail").iterdir() if path.name.upper() == "INBOX" and path.is_file()]:
            found[0].rename(home / "inbox")


@contextlib.contextmanager
def opened(settings: Settings, address: str, home: pathlib.Path) -> Iterator[source.Source]:
    """:param home: an empty directory, which the caller removes"""
    try:
        _copy(settings, address, home)
    except OSError as error:
        raise Problem(
            f"{error.filename}: {error.strerror}, expected files that the user ha-mail-backup may read on this host."
        ) from None
    (home / "dovecot.conf").write_text(f"{CONFIGURATION}{FORMATS[settings.format]}\n", encoding="ascii")
    command = shlex.join(["env", "USER=import", f"HOME={home}", IMAP, "-k", "-c", f"{home}/dovecot.conf"])

    def connect() -> IMAPClient:
        try:
            return source.spawn(f"exec {command} 2>{shlex.quote(f'{home}/errors')}")
        except source.FAILURES:
            said = one_line((home / "errors").read_text(encoding="utf-8", errors="replace"))
            raise Problem(f"Dovecot cannot open these files: {said}") from None

    # A message without a recorded UID may get another one in each copy, so its GUID has to identify it.
    with contextlib.closing(source.Source(connect, has_guids=True)) as one:
        yield one
