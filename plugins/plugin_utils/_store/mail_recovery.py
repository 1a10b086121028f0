"""How the surviving mail servers come to serve every seat, and what users will miss. Pure functions.

Every time that is announced is the earliest that the evidence allows, so the real loss can only be smaller.
Shape of a report: see surviving_copies.py.
"""

from __future__ import annotations

import collections
import dataclasses
import datetime
import typing as t
from collections.abc import Collection, Mapping, Sequence

from ansible_collections.mail.ha.plugins.module_utils._store.seat_placement import Report, newest

INTACT, HOLDER, ADDITIONAL, BACKUP, JOURNAL = "intact", "holder", "additional copy", "backup", "journal"
# A promotion that a node's death has caused is recorded within this time of its last report, whatever the clocks say.
PROMOTION_MARGIN_SECONDS = 60
NEWER_ACCOUNTS = (
    "MAY BE LOST in any seat: the mail of accounts that the surviving directory lacks, because they are newer. Their "
    "mailboxes stay on the disks that have them."
)


@dataclasses.dataclass(frozen=True)
class Site:
    """What the inventory and the backup hosts say."""

    lost: Sequence[str]  # the mail servers among the lost nodes
    is_shared: bool = False  # some or all mailboxes are on a shared store
    bricks: Sequence[str] = ()  # the mail servers with a GlusterFS brick, if that volume has all mailboxes
    is_archived: bool = False
    # Seconds of mail that may be accepted without a copy; None without a queue journal.
    uncopied_seconds: float | None = 0
    backup_hosts: Sequence[str] = ()
    # {host that answered: its "backup show"}, in the inventory's order.
    backups: Mapping[str, Mapping[str, t.Any]] = dataclasses.field(default_factory=dict)


def _clock(seconds: float) -> str:
    return f"{datetime.datetime.fromtimestamp(seconds, datetime.UTC):%Y-%m-%d %H:%M:%S} UTC"


def _backup(site: Site) -> tuple[str, float]:
    """The host with the newest complete backup, and when that began; 0 if there are only incomplete ones."""
    began = {
        host: datetime.datetime.fromisoformat(shown["saved"]).timestamp() if shown.get("saved") else 0.0
        for host, shown in site.backups.items()
        if shown["archive"]["times"]
    }
    return max(began.items(), key=lambda pair: pair[1], default=("", 0.0))


def _last_heard(reports: Mapping[str, Report], node: str) -> float:
    return max((report["queues"].get(node, {}).get("last_heard", 0) for report in reports.values()), default=0)


def _complete_until(reports: Mapping[str, Report], seat: str, node: str, lost_holders: Collection[str]) -> float:
    """A copy that has served since claims to be complete until now, although it may lack what came before."""
    heard = [at for name in lost_holders if (at := _last_heard(reports, name))]
    earliest = min(heard, default=0) - PROMOTION_MARGIN_SECONDS
    gaps = [
        request["since"]
        for report in reports.values()
        for request in report["requests"]
        if request["seat"] == seat and request["until"] >= earliest
    ]
    return float(min([reports[node]["seats"][seat]["complete_until"], *heard, *gaps]))


def _seats(reports: Mapping[str, Report], site: Site, placement: Mapping[str, t.Any]) -> dict[str, dict[str, t.Any]]:
    backup_host, backup_began = _backup(site)
    unrestored = {seat: at for report in reports.values() for seat, at in report["unrestored"].items()}
    survivors = {seat: [name for name in holders if name in reports] for seat, holders in placement["seats"].items()}
    load = collections.Counter(names[0] for names in survivors.values() if names)
    found = {}
    for seat, holders in placement["seats"].items():
        filled = {
            name: state["complete_until"]
            for name, report in sorted(reports.items())
            if (state := report["seats"].get(seat)) and state["filled"]
        }
        regular = placement.get("regular", {}).get(seat, holders)
        lost_holders = [name for name in {*holders, *regular} if name in site.lost]
        node = next((name for name in survivors[seat] if name in filled), "")
        since: float | None
        if not lost_holders and seat not in unrestored:
            source, node, since = INTACT, holders[0], None
        elif filled and seat not in unrestored:
            source, node = (HOLDER, node) if node else (ADDITIONAL, max(filled, key=filled.__getitem__))
            since = _complete_until(reports, seat, node, lost_holders)
        else:
            node = node or next(iter(survivors[seat]), "") or min(sorted(reports), key=load.__getitem__)
            # A backup that began after the loss is one of empty mailboxes.
            is_usable = backup_began < unrestored.get(seat, float("inf"))
            source, since = (BACKUP, backup_began if is_usable else 0.0) if backup_host else (JOURNAL, 0.0)
        if node not in holders:
            load[node] += 1
            # One holder stays, because the way back replaces only one at a time.
            holders = [node, next(iter(survivors[seat]), regular[0])]  # noqa: PLW2901
        found[seat] = {"source": source, "node": node, "lost_since": since, "holders": holders, "regular": regular}
    return found


def _queues(reports: Mapping[str, Report], site: Site) -> dict[str, dict[str, t.Any]]:
    return {
        node: {
            "copies": sum(report["queues"].get(node, {}).get("copies", 0) for report in reports.values()),
            "last_heard": _last_heard(reports, node),
            # A message has one copy, on any other mail server.
            "may_lose": len(site.lost) > 1 or site.uncopied_seconds != 0,
        }
        for node in site.lost
    }


def _describe_seats(seat: Mapping[str, t.Any], site: Site) -> str:
    node, since = seat["node"], seat["lost_since"]
    if seat["source"] == INTACT:
        return "both holders survive."
    changes = f"changes after {_clock(since)}" if since else "any of their mail"
    if seat["source"] in (HOLDER, ADDITIONAL):
        copy = "its copy" if seat["source"] == HOLDER else "its additional copy"
        return f"{node} serves {copy}. MAY BE LOST: {changes}."
    if seat["source"] == BACKUP:
        return (
            f"no complete copy survives. {node} serves them, restored from the backup on {_backup(site)[0]}; each "
            f"account is closed until its mail is back. MAY BE LOST: {changes}"
            # A backup reads one folder after the other.
            + (", and older messages that were moved to another folder while that backup ran." if since else ".")
        )
    silent = [host for host in site.backup_hosts if host not in site.backups]
    why = f"{' and '.join(silent)} does not answer" if silent else "there is no backup"
    # A new backup host gets the snapshots of the remote repositories when it first restores.
    later = " If a backup becomes available, mail.ha.restore -e what=seats adds what it has." * bool(site.backup_hosts)
    return (
        f"no complete copy survives, and {why}. {node} serves them EMPTY, or with the part that it has. "
        f"LOST: their mail, folders and filters.{later}"
    )


def _describe_queue(node: str, queue: Mapping[str, t.Any], site: Site) -> str:
    if site.uncopied_seconds is None:
        return f"queue of {node}: this site has no queue journal. LOST: all mail that waited there."
    heard = f"last reported at {_clock(queue['last_heard'])}" if queue["last_heard"] else "never reported"
    losses = [f"had its copy on {name}" for name in site.lost if name != node]
    losses += ["was accepted without a copy"] if site.uncopied_seconds else []
    loss = f"MAY BE LOST: mail that waited there and {' or '.join(losses)}; its amount is not known."
    return (
        f"queue of {node} ({heard}): {queue['copies']} waiting messages have a surviving copy, and are delivered. "
        + (loss if losses else "Nothing is lost.")
    )


def _archive_may_lose(queues: Mapping[str, t.Any], site: Site) -> bool:
    return site.is_archived and any(queue["may_lose"] for queue in queues.values())


def _refusal(reports: Mapping[str, Report], site: Site) -> str:
    if not reports:
        return (
            "Found no surviving mail server, expected at least one. Install the machines again, and run mail.ha.site "
            "and then mail.ha.restore -e what=all."
        )
    # The volume would take no writes, and no brick can be rebuilt while another one is down.
    if 2 * len(lost := [name for name in site.bricks if name in site.lost]) > len(site.bricks):
        left = " and ".join(name for name in site.bricks if name not in lost)
        return (
            f"Found the GlusterFS bricks of {' and '.join(lost)} lost, expected most bricks to survive. Start one of "
            "these nodes if you can. "
            + (
                f"Do not erase the disk of {left}: its brick has newer mail than any backup. "
                '"A shared store" in docs/lost-quorum.md says how to move that mail into a new store.'
                if left
                else "Otherwise install the machines again, and run mail.ha.site and then mail.ha.restore -e what=all."
            )
        )
    return ""


def _text(seats: Mapping[str, t.Any], queues: Mapping[str, t.Any], site: Site, survivors: Collection[str]) -> str:
    alike = collections.defaultdict(list)
    for name, seat in seats.items():
        alike[_describe_seats(seat, site)].append(name)
    lines = [f"{', '.join(names)}: {description}" for description, names in alike.items()]
    lines += [_describe_queue(node, queue, site) for node, queue in queues.items()]
    if queues and site.uncopied_seconds is not None:
        lines.append(
            "MAY BE LOST: mail whose queue file a power cut has damaged on a survivor, if its copy was on a lost "
            'node. The survivor keeps what it has of it; see "queue-journal status" and its log.'
        )
    lines.append(NEWER_ACCOUNTS)
    if site.is_shared:
        lines.append(
            "The shared store is not changed. Its mailboxes are served while the survivors can write to it, which with "
            'GlusterFS takes most of its bricks. If they cannot, see "A shared store" in docs/lost-quorum.md.'
        )
    if _archive_may_lose(queues, site):
        lines.append("MAY BE LOST for the archive: mail that it had not fetched yet, if only lost nodes had it.")
    if seats and site.uncopied_seconds is not None:
        lines.append(
            "The queue journal repeats the deliveries of which a survivor has a copy, usually back to four hours "
            "before the loss. It lacks mail that only lost nodes had, and all that clients changed: sent mail, "
            "drafts, flags, moves and filters. Deleted mail may reappear."
        )
    if len(survivors) == 1:
        lines.append(f"Until a node is rebuilt, new mail is stored on {next(iter(survivors))} alone.")
    return "\n".join(lines)


def plan(reports: Mapping[str, Report], site: Site) -> dict[str, t.Any]:
    """What a recovery does.

    :param reports: of every surviving mail server
    :returns: ``seats``, ``{seat: {source, node, lost_since, holders, regular}}``, where ``lost_since`` is None if
        nothing and 0 if anything may be lost; ``queues``, ``{lost node: {copies, last_heard, may_lose}}``;
        ``placement`` to store, or {}; ``backup_host``; ``archive_may_lose``; ``text``; ``refusals``
    """
    nothing: dict[str, t.Any] = {"seats": {}, "queues": {}, "placement": {}, "backup_host": "", "refusals": []}
    nothing["archive_may_lose"] = False
    if refusal := _refusal(reports, site):
        return {**nothing, "text": "", "refusals": [refusal]}
    if not site.lost and not any(report["unrestored"] for report in reports.values()):
        return {**nothing, "text": f"No mail server is lost. {NEWER_ACCOUNTS}"}
    placement = newest(reports)
    seats, queues = _seats(reports, site, placement) if placement else {}, _queues(reports, site)
    if moved := {name: seat for name, seat in seats.items() if seat["holders"] != placement["seats"][name]}:
        placement |= {
            "serial": placement["serial"] + 1,
            "seats": placement["seats"] | {name: seat["holders"] for name, seat in moved.items()},
            "regular": placement.get("regular", {}) | {name: seat["regular"] for name, seat in moved.items()},
        }
    return {
        **nothing,
        "seats": seats,
        "queues": queues,
        "placement": placement,
        "backup_host": _backup(site)[0],
        "archive_may_lose": _archive_may_lose(queues, site),
        "text": _text(seats, queues, site, reports),
    }
