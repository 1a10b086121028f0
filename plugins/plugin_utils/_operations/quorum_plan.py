"""Decides how mail.ha.recover_quorum restores etcd and the directory, and what that loses. Pure functions."""

from __future__ import annotations

import datetime
import hashlib
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

Document = dict[str, Any]
# Results of mail.ha.survivor_info by node. That of a node that did not answer has no `member`.
Reports = Mapping[str, Mapping[str, Any]]


def _names(names: Iterable[str]) -> str:
    return ", ".join(sorted(names))


def _time(seconds: float) -> str:
    return f"{datetime.datetime.fromtimestamp(seconds, datetime.UTC):%Y-%m-%d %H:%M:%S} UTC"


def _position(lsn: int) -> str:
    return f"{lsn >> 32:X}/{lsn & 0xFFFFFFFF:X}"


def _usable(reports: Reports, product: str) -> dict[str, Mapping[str, Any]]:
    return {node: one[product] for node, one in sorted(reports.items()) if "error" not in one.get(product, ["error"])}


def _newest_record(reports: Reports) -> Document:
    records = [one["record"] for one in reports.values() if "record" in one]
    empty: Document = {"recoveries": [], "missing": []}
    return max(records, key=lambda record: len(record["recoveries"]), default=empty)


def _node_refusals(reports: Reports, lost: Sequence[str], answering: Sequence[str]) -> list[str]:
    refusals = []
    if running := {*answering, *(node for one in reports.values() for node in one.get("reaches", []))}:
        refusals.append(
            f"Found {_names(running)} running, expected no answer from a lost node. If its disk is intact, start etcd "
            "there (journalctl -u etcd) and leave it out of lost. Otherwise switch it off."
        )
    if absent := [node for node, one in reports.items() if not one.get("member")]:
        refusals.append(
            f"Found {_names(absent)} unreachable, empty or fenced, expected every node that is not lost to answer. "
            f"Start it, or give it up too: -e lost={','.join(sorted([*lost, *absent]))}."
        )
    return refusals


def _data_refusals(reports: Reports, repeated: bool) -> list[str]:
    etcd = _usable(reports, "etcd")
    working = [node for node, one in etcd.items() if one["voters"]]
    if working and not repeated:
        return [
            f"etcd on {_names(working)} has a quorum, expected none. Run mail.ha.rebuild_node for each lost node, with "
            "-e accept_degraded=true while another one is down."
        ]
    return [
        f"Found no survivor with usable data of {label}, expected one ("
        + "; ".join(f"{node}: {one[product]['error']}" for node, one in sorted(reports.items()) if product in one)
        + f'). {advice} If the data is damaged, follow "All databases are lost" in docs/backups.md.'
        for product, label, advice in (
            ("etcd", "etcd", 'See "journalctl -u etcd", and check the free space in /var/tmp.'),
            ("postgresql", "PostgreSQL", 'Start it as "Limits" in docs/lost-quorum.md says, and repeat this.'),
        )
        if not _usable(reports, product)
    ]


def _outdated_leader(reports: Reports, seed: str, leader: str) -> list[str]:
    """Patroni promotes the node that the restored etcd names as the leader, without an election."""
    copies, keys = _usable(reports, "postgresql"), reports[seed]["etcd"]
    former = keys["leader"]
    if keys["voters"] or former not in copies or copies[former]["timeline"] >= copies[leader]["timeline"]:
        return []
    return [
        f"Found {former} as the leader in the etcd data of {seed}, expected {leader}, whose directory is newer. "
        f"{former} would lead again and undo the later changes. Stop Patroni on {former} (systemctl stop patroni), run "
        "this again, and start it afterwards."
    ]


def _directory_lines(reports: Reports, seed: str, leader: str) -> list[str]:
    copies, keys = _usable(reports, "postgresql"), reports[seed]["etcd"]
    best = copies[leader]
    if best["writable"] and keys["voters"]:
        return [f"Directory: {leader} is the leader already. This run loses nothing more of it."]
    lines = ["Directory (accounts, aliases, passwords):"]
    for node, one in sorted(reports.items()):
        if node in copies:
            role = "a synchronous replica" if node in keys["synchronous"] else "NOT a synchronous replica"
            role = "the leader" if node == keys["leader"] else role
            lines.append(
                f"  {node} was last recorded as {role}, and is at {_position(copies[node]['lsn'])} on timeline "
                f"{copies[node]['timeline']}."
            )
        elif "postgresql" in one:
            lines.append(f"  {node} is left out, although it may have more: {one['postgresql']['error']}")
    if leader == keys["leader"]:
        # Its own checkpoints say nothing: a leader that resumes from a pause writes one, however much it has missed.
        return [
            *lines,
            f"  {leader} becomes the leader again. It has every change that it has confirmed.",
            "  MAY BE LOST: all later changes, if it was down, frozen or partitioned and the others went on.",
        ]
    lines.append(f"  {leader} becomes the leader. It has every change until {_time(best['complete_until'])}.")
    if (behind := keys["leader_lsn"] - best["lsn"]) > 0:
        lines.append(f"  LOST: at least {behind} bytes of log that the leader had reported beyond that.")
    lines.append("  MAY BE LOST: later changes, if only lost nodes had confirmed them.")
    return lines


def plan(reports: Reports, lost: Sequence[str], answering: Sequence[str], now: float) -> Document:
    """See plugins/filter/quorum_plan.yml."""
    record = _newest_record(reports)
    repeated = set(lost) <= set(record["missing"])
    refusals = _node_refusals(reports, lost, answering) or _data_refusals(reports, repeated)
    if refusals:
        return {"refusals": refusals}
    etcd, copies = _usable(reports, "etcd"), _usable(reports, "postgresql")
    seed = max(etcd, key=lambda node: (bool(etcd[node]["voters"]), etcd[node]["revision"]))
    leader = max(copies, key=lambda node: (copies[node]["timeline"], copies[node]["lsn"]))
    if refusals := _outdated_leader(reports, seed, leader):
        return {"refusals": refusals}
    voters = etcd[seed]["voters"]
    rejoining = sorted(node for node, one in reports.items() if "etcd" in one and node not in (seed, *voters))
    if not repeated:
        identity = hashlib.sha256(f"{now!r} {_names(lost)}".encode()).hexdigest()[:16]
        record = {
            "recoveries": [*record["recoveries"], {"id": identity, "time": _time(now), "lost": sorted(lost)}],
            "missing": sorted(lost),
        }
    etcd_line = "has a quorum already." if voters else f"restarts from {seed}, at revision {etcd[seed]['revision']}."
    lines = [
        f"Lost: {_names(lost)}. Surviving: {_names(reports)}.",
        f"etcd {etcd_line}" + (f" It is copied to {_names(rejoining)}." if rejoining else ""),
        *_directory_lines(reports, seed, leader),
    ]
    return {
        "refusals": [],
        "text": "\n".join(lines),
        "forced": "" if voters else seed,
        "rejoining": rejoining,
        "leader": leader,
        "complete_until": copies[leader]["complete_until"],
        "record": record,
    }
