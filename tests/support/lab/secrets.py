"""The secrets that the control node has generated for the lab (LAB)."""

from __future__ import annotations

import os
from collections.abc import Mapping

from .. import ROOT, nodes
from . import LAB

LAYOUT = os.environ.get("LAYOUT")
SECRETS = ROOT / (f"tests/layouts/{LAYOUT}" if LAYOUT else "inventories/lab") / "secrets" / LAB
# Of the lab itself, and of its users.
NOT_OF_THE_SITE = ("accounts/", "internet/", "known_hosts", "lab_dns_key", "old-servers", "ssh/")
WRITABLE = "/etc /home /opt /root /run /tmp /var"


def files() -> dict[str, str]:
    """The content of each secret of the site, by its file name."""
    found = {str(path.relative_to(SECRETS)): path for path in SECRETS.rglob("*") if path.is_file()}
    return {name: path.read_text().strip() for name, path in found.items() if not name.startswith(NOT_OF_THE_SITE)}


def copies_on(node: str, secrets: Mapping[str, str], folders: str = WRITABLE) -> list[str]:
    """The files of a node that contain one of these secrets."""
    lines = [max(value.splitlines(), key=len) for name, value in secrets.items() if name != "ca/ca.crt"]
    script = f"grep -rlsFf - --devices=skip {folders} || true"
    return nodes.shell(node, script, stdin="\n".join(lines) + "\n").stdout.splitlines()
