"""The lab two-sites, as the tests of disaster recovery use it."""

from __future__ import annotations

import json
import shlex
import uuid
from typing import Any

from tests.torture.lab import Node, in_parallel

from .. import commands, playbooks
from ..commands import one_line
from ..nodes import on
from ..waiting import wait_for
from . import LAB

SITES = {"site_a": ["mail1", "mail2", "mail3"], "site_b": ["far1"]}
USER = "anna@alpha.test"


def run(command: str, succeeds: bool = True, tries: int = 1) -> str:
    """A command line without "ansible-playbook -i"."""
    site, *arguments = shlex.split(command)
    # lab/enter chooses the inventory of the site.
    done = commands.run("lab/enter", *playbooks.command(*arguments), env={"LAB_SITE": site}, check=False, timeout=None)
    output = one_line(done.output)
    if done.returncode and tries > 1:
        return run(command, succeeds, tries - 1)
    assert (done.returncode == 0) == succeeds, output[-4000:]
    return output


def status(name: str) -> dict[str, Any]:
    try:
        return json.loads(Node(LAB, name).run("/usr/local/lib/ha-mail/site", "status", "--json"))
    except Exception:  # it boots
        return {}


def wait_for_modes(**modes: str) -> None:
    """If site_a is to be active, its seats then fail back, so that none moves during a later step."""
    wanted = {name: mode for site, mode in modes.items() for name in SITES[site]}
    wait_for(
        lambda: {name: status(name).get("mode") for name in wanted} == wanted, 90, f"the modes {modes}", interval=0.5
    )
    if modes.get("site_a") == "active":
        for name in SITES["site_a"]:
            on(name, "/usr/local/lib/ha-mail/vrrp-addresses", "failback", timeout=600)


def wait_for_leader() -> None:
    """Of site_a's database. Its etcd then has a quorum too."""
    wait_for(
        lambda: any(status(name).get("directory", {}).get("primary") for name in SITES["site_a"]),
        90,
        "a leader",
        interval=0.5,
    )


def power(site: str, action: str) -> None:
    in_parallel(Node.start if action == "on" else Node.kill, [Node(LAB, name) for name in SITES[site]])


def link(action: str) -> None:
    commands.run("lab/site-link", action, timeout=None)


def save(name: str, user: str = USER, megabytes: int = 0) -> str:
    """Store a flagged message through a node, and return its subject."""
    subject = uuid.uuid4().hex
    text = f"printf 'Subject: {subject}\\n\\ntext\\n'; head -c {megabytes * 1_000_000} /dev/urandom | base64"
    Node(LAB, name).run("sh", "-c", f"({text}) | doveadm save -u {user}")
    Node(LAB, name).run("doveadm", "flags", "add", "-u", user, "\\Flagged", "mailbox", "INBOX", "subject", subject)
    return subject


def find(name: str, subject: str) -> list[tuple[str, bool]]:
    """In far1's own copy, also while it is passive. The other nodes ask the primary of the active site."""
    doveadm = ["doveadm", *(["-o", "doveadm_port=0"] if name == "far1" else []), "-f", "json"]
    query = ["mailbox", "INBOX", "subject", subject]
    found = json.loads(Node(LAB, name).run(*doveadm, "fetch", "-u", USER, "uid flags", *query) or "[]")
    return [(one["uid"], "\\Flagged" in one["flags"]) for one in found]


def is_on_far_disk(subject: str) -> bool:
    """doveadm would ask the active site."""
    return bool(Node(LAB, "far1").run("grep", "-rlF", "--exclude-dir=.replication", subject, "/srv/mail", check=False))


def sql(name: str, statement: str) -> str:
    databases = "host=/run/postgresql user=postgres dbname=mail"
    return Node(LAB, name).run("psql", "-At", databases, "-c", statement).strip()
