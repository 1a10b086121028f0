"""What a ledger says about two sites, of which one is enough. Pure functions."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from . import figures, reconcile

Record = Mapping[str, Any]

SERVICES = ("imap", "submission", "smtp")
# Seconds by which a healthy service may answer late.
LATE_ANSWER = 1


def successes(records: Sequence[Record], addresses: Collection[str]) -> dict[str, list[float]]:
    """When one of the addresses opened a mailbox, let a user log in to send, and accepted inbound mail.

    An SMTP greeting proves nothing here: a closed site greets too, and then answers 451.
    """
    probes = [record for record in records if record["e"] == "probe" and record["ok"] and record["vip"] in addresses]
    return {
        **{name: [probe["t"] for probe in probes if probe["p"] == name] for name in ("imap", "submission")},
        "smtp": [
            message["accepted"]
            for message in reconcile.messages(records).values()
            if message["p"] == "smtp" and message["accepted"] is not None and message["vip"] in addresses
        ],
    }


def resolution(site: Record) -> dict[str, float]:
    """Seconds between two attempts at one address. A gap may be longer than the outage by twice this."""
    # As in plan.py, the services take turns, and each turn is one message for every address.
    turns = [index for index, (protocol, _port) in enumerate(site["services"]) if protocol == "smtp"] or [0]
    apart = max(
        after - before for before, after in zip(turns, [*turns[1:], turns[0] + len(site["services"])], strict=True)
    )
    intervals = site["probe_interval"] | {"smtp": apart / site["rate"]}
    return {name: round(intervals[name] * len(site["vips"]), 3) for name in SERVICES}


def summarise(site: Record, records: Sequence[Record], watched: Sequence[tuple[float, float]]) -> dict[str, Any]:
    """{services: {name: {resolution, longest_gap, outages, longest_gap_at: {address: seconds}}}, dns}."""
    services = {}
    at = {address: successes(records, [address]) for address in site["vips"]}
    for name, precision in resolution(site).items():
        times = [time for found in at.values() for time in found[name]]
        services[name] = {
            "resolution": precision,
            "longest_gap": figures.longest_gap(times, watched),
            "outages": [
                {"seconds": seconds, "begin": begin, "end": end}
                for seconds, begin, end in figures.gaps(times, watched)
                if seconds > precision + LATE_ANSWER
            ],
            "longest_gap_at": {
                address: max((gap[0] for gap in figures.gaps(found[name], watched)), default=None)
                for address, found in at.items()
            },
        }
    dns = [{"time": record["t"], "addresses": record["addresses"]} for record in records if record["e"] == "dns"]
    return {"services": services, "dns": dns if site["dns"] is not None else None}


def awaited(site: Record, records: Sequence[Record], addresses: Collection[str], since: float) -> list[str]:
    """What is still missing for clients of these addresses after a time; empty if they are served."""
    missing = [
        f"no success of {name}"
        for name, times in successes(records, addresses).items()
        if max(times, default=0) <= since
    ]
    answers = [record["addresses"] for record in records if record["e"] == "dns"]
    if site["dns"] is not None and not answers:
        missing.append("no answer from the name server")
    elif site["dns"] is not None and not (answers[-1] and set(answers[-1]) <= set(addresses)):
        missing.append(f"{site['service_name']} at {', '.join(answers[-1]) or 'no address'} in DNS")
    return missing


def accepted_before(records: Sequence[Record], time: float) -> dict[int, Record]:
    """The messages that had their 250 by then."""
    known = reconcile.messages(records).items()
    return {n: message for n, message in known if message["accepted"] is not None and message["accepted"] <= time}


def count(accepted: Mapping[int, Record], found: Mapping[str, Collection[int]], time: float) -> dict[str, Any]:
    """{accepted, missing, seconds}: how many are not in their mailboxes, and the age of the oldest one at that time."""
    there = {(to, n) for to, numbers in found.items() for n in numbers}
    ages = [time - message["accepted"] for n, message in accepted.items() if (message["to"], n) not in there]
    return {"accepted": len(accepted), "missing": len(ages), "seconds": round(max(ages, default=0), 3)}
