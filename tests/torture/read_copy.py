"""Prints a view of one copy of a mailbox. Runs on a mailserver: `files HOME`, or `index ADDRESS`."""

import json
import pathlib
import subprocess
import sys
from typing import Any

from . import messages


def read_files(home: pathlib.Path) -> dict[str, Any]:
    """What is on disk, read without Dovecot, whose index may list what is gone and hide what is there."""
    root, folders = home / "mail/mailboxes", {}
    for directory in root.rglob("dbox-Mails"):
        contents = {
            int(file.suffix[1:]): file.read_bytes() for file in directory.glob("u.*") if file.suffix[1:].isdigit()
        }
        folders[str(directory.parent.relative_to(root))] = [
            {"token": messages.token_in(raw), "uid": uid, "intact": messages.is_intact(raw)}
            for uid, raw in sorted(contents.items())
        ]
    subscriptions, active = home / "mail/subscriptions", home / ".dovecot.sieve"
    # The file starts with a version line and an empty line, and separates the levels of a name by tabs.
    lines = subscriptions.read_text(encoding="utf-8").split("\n")[2:] if subscriptions.exists() else []
    return {
        "folders": folders,
        "subscribed": [line.replace("\t", "/") for line in lines if line],
        "scripts": {file.stem: file.read_bytes().decode() for file in home.glob("sieve/*.sieve")},
        "active": active.readlink().stem if active.is_symlink() else None,
    }


def read_index(address: str) -> dict[str, Any]:
    """What this node would serve, with the flags."""

    def doveadm(*arguments: str) -> list[dict[str, str]]:
        output = subprocess.check_output(["doveadm", "-o", "doveadm_port=0", "-f", "json", *arguments])
        return json.loads(output or "[]")

    folders: dict[str, list[dict[str, Any]]] = {}
    field = f"hdr.{messages.HEADER.lower()}"
    for row in doveadm("fetch", "-u", address, f"mailbox uid flags {field}", "all"):
        folders.setdefault(messages.encode_name(row["mailbox"]), []).append(
            {"token": row[field], "uid": int(row["uid"]), "flags": messages.stored_flags(row["flags"])}
        )
    return {"folders": folders, "messages_only": True}


if __name__ == "__main__":
    print(json.dumps(read_files(pathlib.Path(sys.argv[2])) if sys.argv[1] == "files" else read_index(sys.argv[2])))
