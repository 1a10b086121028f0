"""The account directory in PostgreSQL."""

from __future__ import annotations

import json

from ..nodes import on
from . import MAILSERVERS


def database_leader(timeout: float = 120) -> str:
    """The node that Patroni lists as the leader."""
    members = json.loads(on("mail1", "patronictl", "list", "--format", "json", timeout=timeout))
    return next(member["Member"] for member in members if member["Role"] == "Leader")


def sql(statements: str, node: str = "", database: str = "mail", timeout: float = 120) -> str:
    """The rows that psql prints for the superuser, by default on the leader."""
    psql = ["runuser", "-u", "postgres", "--", "psql", "-XAt", database, "-c", statements]
    return on(node or database_leader(), *psql, timeout=timeout, strip=True)


def write_directory(statements: str) -> None:
    """Run statements on the database that is not in recovery, without asking Patroni."""
    primary = next(node for node in MAILSERVERS if sql("SELECT pg_is_in_recovery()", node, timeout=600) == "f")
    sql(statements, primary, timeout=600)


def is_probe(address: str) -> bool:
    """Whether it is a probe account, whose mail comes and goes during every test."""
    return address.endswith("@probe.nodes.ha.test")


def users() -> list[str]:
    """The addresses of all accounts but the probe accounts."""
    return [address for address in on("mail1", "doveadm", "user", "*").split() if not is_probe(address)]
