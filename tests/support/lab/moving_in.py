"""What the tests of docs/migrating.md and docs/ldap.md share. They need the lab of lab/old-servers."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from typing import Any

from tests.torture.lab import Lab, Node, run

from .. import ROOT, playbooks
from ..commands import one_line

LAB = Lab(ROOT / ".cache")
OPS, MAIL1 = LAB.nodes["ops1"], LAB.nodes["mail1"]
INVENTORY = "inventories/lab/hosts.yml,inventories/lab/files/moving-in.yml"
USERS = ("python3", "/usr/local/lib/old_servers/users.py")
IMPORT = ("runuser", "-u", "ha-mail-backup", "--", "/usr/local/lib/ha-mail/import-mail")
PASSWORD = "old secret"
# Of that password, as old servers store it.
HASHES = {
    "MD5-CRYPT": "{MD5-CRYPT}$1$5FeGEXCe$2gnZscBqkNMyKsC0G1X.x0",
    "SSHA": "{SSHA}Epcq2+14zMTdTG/Jjo/o+btwxtprpf21",
    "PLAIN-MD5": "{PLAIN-MD5}ef2413644a523a875e9f3a1e194995a4",
    "SHA512-CRYPT": "{SHA512-CRYPT}$6$Ut7QwHGkNYA6LqAg$"
    "UrYcYTPOE.G.wucAO7ItliHN7v7UGqgsUi6V/ryCc43TIdbPAeI18.9Iakg0o6G..D.vUIPkrKs60Jen48u0s/",
}


def play(name: str, *arguments: str, succeeds: bool = True, **variables: object) -> str:
    """The output of a playbook on one line, with the inventory of the old servers."""
    environment = {"ANSIBLE_INVENTORY": INVENTORY}
    done = playbooks.run(f"mail.ha.{name}", *arguments, variables=variables, env=environment, check=False, timeout=None)
    output = one_line(done.output)
    assert (done.returncode == 0) == succeeds, output[-4000:]
    return output


def users(function: str, *arguments: object) -> Any:
    """A function of lab/old_servers/users.py."""
    return json.loads(LAB.outside.run(*USERS, function, stdin=json.dumps(arguments), timeout=900))


def sql(statement: str) -> list[str]:
    """As mail_writer, on the leader."""
    service = "PGSERVICEFILE=/etc/ha-mail/backup/pg_service.conf"
    return OPS.run(
        "env", service, "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "service=writer", stdin=statement, timeout=300
    ).split("\n")[:-1]


def drop_domain(domain: str) -> None:
    """Quicker than accounts.yml; its users have no sessions."""
    for table in ("aliases", "accounts"):
        sql(f"SET mail.keep_days = 0; SET statement_timeout = 0; DELETE FROM mail.{table} WHERE domain = '{domain}'")
    sql(f"DELETE FROM mail.domains WHERE name = '{domain}'")


def step(name: str, *options: str, stdin: str = "") -> dict[str, dict[str, Any]]:
    """The importer without its playbook; ``{address: report}``."""
    done = run(*OPS.enter(), *IMPORT, name, *options, stdin=stdin, timeout=3000, check=False)
    assert done.stdout, done.stderr
    return {report["address"]: report for report in json.loads(done.stdout)["accounts"]}


def problems(reports: dict[str, dict[str, Any]]) -> dict[str, list[str]]:
    return {address: report["problems"] for address, report in reports.items() if report["problems"]}


@contextlib.contextmanager
def settings(node: Node, path: str, /, **changes: object) -> Iterator[None]:
    """Not through the inventory, because site.yml takes minutes."""
    before = node.run("cat", path)
    node.run("tee", path, stdin=json.dumps(json.loads(before) | changes))
    try:
        yield
    finally:
        node.run("tee", path, stdin=before)


def source(**changes: object) -> contextlib.AbstractContextManager[None]:
    return settings(OPS, "/etc/ha-mail/import.json", **changes)
