"""patroni-renew NAME PORT: a member that was away for too long is copied anew, without anybody who says so.

The others keep what an absent member misses for so long (member_slots_ttl) and up to such a size (max_slot_wal_keep_size). When it comes back later, PostgreSQL
asks for a part of the log that nobody has any more, again and again, and Patroni lets it: only a new copy helps. A timer starts this program every minute.

What it does is destroy this member's copy. So it takes PostgreSQL's own word for it that the log is gone, and not a member that lags or cannot connect; and a
leader that runs, from which the new one is made. In a pause (patronictl pause) it does nothing.

The standby leader of a passive site is never reinitialized here: Patroni refuses that, and its copy is what the site would take over with.
"""

import argparse
import json
import sys

from ha_mail import Problem, commands

PATRONICTL = ("patronictl", "-c", "/etc/patroni/config.yml")
# Role and state of a leader that can give a copy. A standby leader is "running" while it cannot reach the other site.
SOURCES = {("Leader", "running"), ("Standby Leader", "streaming"), ("Standby Leader", "running")}
# PostgreSQL 17, walreceiver. Its messages are in English: Patroni made the cluster with the locale C.
GONE = r"could not receive data from WAL stream: ERROR: +requested WAL segment [0-9A-F]+ has already been removed"
# A slot that has lost its log protects nobody, and Patroni 4.0 keeps it. It makes a new one where one is missing.
DROP_LOST = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_type = 'physical' AND wal_status = 'lost' AND NOT active"
# What was said before PostgreSQL was started is about an earlier copy.
SINCE = "SELECT greatest(extract(epoch FROM pg_postmaster_start_time()), extract(epoch FROM now()) - 120)::bigint WHERE pg_is_in_recovery()"


def query(port: str, *statements: str) -> list[str]:
    """What PostgreSQL of this node answers, in lines; nothing where it does not run, which is Patroni's matter."""
    return commands.run(
        "psql",
        "--no-psqlrc",
        "--quiet",
        "--no-align",
        "--tuples-only",
        "--host=/run/postgresql",
        f"--port={port}",
        "--username=postgres",
        "--dbname=postgres",
        *(f"--command={statement}" for statement in statements),
    ).stdout.split()


def log_is_gone(since: str) -> bool:
    """Whether PostgreSQL has said so since then."""
    return bool(
        commands.run(
            "journalctl",
            "--unit=patroni.service",
            "--quiet",
            "--output=cat",
            "--lines=1",
            f"--since=@{since}",
            f"--grep={GONE}",
        ).stdout.strip()
    )


def may_be_renewed(members: list[dict], name: str) -> bool:
    """Whether ``name`` is a member that runs and follows nobody, beside a leader that runs. ``members`` is the list that patronictl prints."""
    states = {member["Member"]: (member["Role"], member["State"]) for member in members}
    return (
        not SOURCES.isdisjoint(states.values())
        and states.get(name, ("", ""))[1] == "running"
        and states[name] not in SOURCES
    )


def main() -> int:
    """Entry point."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("name", help="name of this member in Patroni")
    parser.add_argument("port", help="PostgreSQL's port, which is a part of its socket's name")
    options = parser.parse_args()
    try:
        # A slot that was dropped is an empty line, and a leader says nothing to SINCE.
        since = query(options.port, DROP_LOST, SINCE)
        if not since or not log_is_gone(since[0]):
            return 0
        if "pause: true" in commands.output(*PATRONICTL, "show-config").splitlines():
            print(
                "This member needs a part of the log that nobody has any more. Patroni is paused, so it is not copied anew."
            )
            return 0
        members = json.loads(commands.output(*PATRONICTL, "list", "--format", "json"))
        if may_be_renewed(members, options.name):
            commands.output(*PATRONICTL, "reinit", members[0]["Cluster"], options.name, "--force")
            print(
                f"{options.name} was away for so long that nobody has the log any more that it needs: it is copied anew."
            )
        elif any((member["Member"], member["Role"]) == (options.name, "Standby Leader") for member in members):
            print("The active site no longer has the log that this site needs. Run mail.ha.rejoin_site for this site.")
    except Problem as problem:
        print(problem, file=sys.stderr)
        return 1
    except (ValueError, LookupError, TypeError) as error:
        print(f"patronictl list: found no list of members ({error}), expected JSON.", file=sys.stderr)
        return 1
    return 0
