"""Patroni follows the maintenance switch of its node.

    patroni-maintenance rank NAME     write what this member is worth in an election (before Patroni starts)
    patroni-maintenance follow NAME   the same, tell a running Patroni, and hand over the leader's part where there is a better member

In maintenance a member is the last choice and still one when all others are gone, as with VIPs and seats: a lower failover_priority (Patroni's
manual, "Patroni configuration", tags), where nofailover would leave nobody. Priorities count among members that have the same log, so they
cost no commit. A leader hands over before its node is worked on: a switchover takes a second or two, its death the time-out of its lock.

A state that makes no sense changes nothing. Exit code 1 where the leader's part has to go and nobody can take it yet; systemd asks again.
"""

import argparse
import json
import sys

from ha_mail import Problem, commands, files, maintenance

PRIORITY = {"ready": 2, "drain": 1, "maint": 1}
PATRONICTL = ("patronictl", "-c", "/etc/patroni/config.yml")
LEADERS = ("Leader", "Standby Leader")
# Those that hold every acknowledged commit. With synchronous mode off, as in a standby cluster, there are only replicas.
HEIRS = ("Sync Standby", "Quorum Standby", "Replica")


def state_in(path: str) -> str:
    """The maintenance state of the node.

    :raises Problem: it is none
    """
    word = files.read_word(path)
    state = maintenance.parse_state(word)
    if state is None:
        raise Problem(f"{path}: found '{word}', expected one of {', '.join(PRIORITY)}; Patroni keeps the rank it has.")
    return state


def heir(members: list[dict], name: str, priority: int) -> str | None:
    """Who takes over from ``name``: None where it does not lead, or nobody is worth more.

    ``members`` is the list that patronictl prints. Raises Problem where those that are worth more are not able to.
    """
    if not any(member["Member"] == name and member["Role"] in LEADERS for member in members):
        return None
    better = [
        member
        for member in members
        if member["Member"] != name and member.get("Tags", {}).get("failover_priority", 1) > priority
    ]
    able = [member for member in better if member["Role"] in HEIRS and member["State"] == "streaming"]
    if better and not able:
        raise Problem(
            f"{name} leads in maintenance. Expected a member that streams, to hand over to; found "
            + ", ".join(f"{member['Member']} ({member['Role']}, {member['State']})" for member in better)
            + "."
        )
    # A synchronous one where there are any: Patroni takes no other.
    return (
        min(able, key=lambda member: (HEIRS.index(member["Role"]), member.get("Lag in MB") or 0, member["Member"]))[
            "Member"
        ]
        if able
        else None
    )


def follow(name: str, priority: int) -> None:
    """Tell Patroni what the member ``name`` is worth, and hand over."""
    commands.output("systemctl", "try-reload-or-restart", "patroni.service")
    if priority == PRIORITY["ready"]:
        return
    said = commands.output(*PATRONICTL, "list", "--format", "json")
    try:
        members = json.loads(said)
    except ValueError:
        raise Problem(f"patronictl list: found '{said.strip()[:200]}', expected JSON.") from None
    chosen = heir(members, name, priority)
    if chosen:
        # It is over when the new leader works, which a minute is enough for.
        commands.output(*PATRONICTL, "switchover", "--leader", name, "--candidate", chosen, "--force")
        print(f"{chosen} leads instead of {name}, whose node is in maintenance.")


def main() -> int:
    """Entry point."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("command", choices=("rank", "follow"))
    parser.add_argument("name", help="name of this member in Patroni")
    parser.add_argument("--state-file", default=maintenance.STATE_FILE)
    parser.add_argument("--rank-file", default="/etc/patroni/ha-mail.d/rank.yml")
    options = parser.parse_args()
    try:
        done = None
        # systemd does not start again what still runs: a change that came meanwhile is seen here.
        while (state := state_in(options.state_file)) != done:
            files.replace(options.rank_file, f"tags:\n  failover_priority: {PRIORITY[state]}\n")
            if options.command == "follow":
                follow(options.name, PRIORITY[state])
            done = state
    except (Problem, OSError) as error:
        print(error, file=sys.stderr)
        return 1
    return 0
