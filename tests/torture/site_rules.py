"""What two sites have to show, judged from their agents' states and the probe's attempts. Pure.

A function that returns text returns what is wrong, and nothing if all is right. An attempt has site, action, begin and
end, and either `waited` (the seconds that its action took after the login) or `error`.
"""

import itertools
from collections.abc import Iterable, Sequence

from .exceptions import Record
from .report import clock

# An action that takes this long was held up. One stall is what happens within STALL_SECONDS.
SLOW_SECONDS, STALL_SECONDS = 1.5, 10
# With more, `site switch` refuses a planned switch.
MAX_LAG_SECONDS = 10


def mode_of(state: Record, boot_clock: float) -> str:
    """The mode of a state file. A frozen agent cannot rewrite it, but the kernel closes the gate at valid_until."""
    return "expired" if state["mode"] == "active" and state["valid_until"] <= boot_clock else str(state["mode"])


def describe(states: dict[str, list[Record]]) -> str:
    """The modes of the nodes of each site, in one line."""
    return "; ".join(
        f"{site}: " + ", ".join(f"{state['node']} {state['mode']}" for state in nodes) for site, nodes in states.items()
    )


def both_active(first: dict[str, list[Record]], second: dict[str, list[Record]]) -> bool:
    """Whether each site has an active node in two readings in a row. One reading may straddle a switch."""
    return all(
        any(state["mode"] == "active" for state in nodes) for reading in (first, second) for nodes in reading.values()
    )


def unpaired(states: dict[str, list[Record]]) -> str:
    """What keeps two sites from being an active one and its standby."""
    if sorted(sorted({state["mode"] for state in nodes}) for nodes in states.values()) != [["active"], ["passive"]]:
        return f"found {describe(states)}, expected one site active and the other passive"
    if lacking := [state["node"] for nodes in states.values() for state in nodes if not state["standby"]]:
        return f"found no standby in the state of {', '.join(lacking)}, expected the passive site to be the standby"
    return ""


def newest(statuses: Iterable[Record]) -> Record:
    """The status with the latest record. Without a witness only the new site's record shows a switch under way."""
    return max(statuses, key=lambda status: (status["epoch"] or 0, status["phase"] in ("CLOSING", "PROMOTING")))


def lagging(status: Record) -> str:
    """The copies at the passive site that an agent does not know to be current."""
    lags = {"directory": status["directory"]["lag_seconds"], "mailboxes": status["mailbox_lag_seconds"]}
    return "; ".join(
        f"found the lag of the passive site's {name} {'unknown' if lag is None else f'at {lag} s'}, "
        f"expected less than {MAX_LAG_SECONDS} s"
        for name, lag in lags.items()
        if lag is None or lag >= MAX_LAG_SECONDS
    )


def far_backlog(replicators: Iterable[Record]) -> str:
    """What the active site's replicators still owe the other site."""
    active = [status for status in replicators if status["site"] == "active"]
    if not active:
        return "found no replicator of an active site that answers, expected all"
    return "; ".join(
        f"{status['node']} is not in sync with {name}: {', '.join([*far['behind'], *far['bad']])}"
        for status in active
        for name, far in status["far"].items()
        if far["behind"] or far["bad"]
    )


def closed_seconds(attempts: Sequence[Record]) -> float:
    """The longest time between two answers of any site in which an attempt failed at each site."""
    if not attempts:
        return 0
    sites = {attempt["site"] for attempt in attempts}
    failed = [attempt for attempt in attempts if "error" in attempt]
    answers = [attempt["end"] for attempt in attempts if "error" not in attempt]
    begins = [attempt["begin"] for attempt in attempts]
    return max(
        (
            float(end - start)
            for start, end in itertools.pairwise(sorted([min(begins), *answers, max(begins)]))
            if {attempt["site"] for attempt in failed if start <= attempt["begin"] <= end} == sites
        ),
        default=0,
    )


def unreachable(attempts: Sequence[Record], sites: Sequence[str], since: float) -> str:
    """The sites through which no attempt has reached the mailbox since a time."""
    problems = []
    for site in sites:
        errors = [attempt.get("error") for attempt in attempts if attempt["site"] == site and attempt["begin"] >= since]
        if all(errors):
            last = errors[-1] if errors else "no attempt has ended"
            problems.append(f"the addresses of {site} do not lead to the mailbox, expected that they do: {last}")
    return "; ".join(problems)


def served(attempts: Sequence[Record], site: str, start: float, end: float) -> str:
    """Whether a site let a client in during a time in which it had to be closed."""
    for attempt in attempts:
        if attempt["site"] == site and "error" not in attempt and start <= attempt["begin"] and attempt["end"] <= end:
            return f"{site} served a client at {clock(attempt['end'])}, expected it to be closed"
    return ""


def disturbance(attempts: Sequence[Record], site: str, start: float, end: float) -> str:
    """What the clients of a site noticed during a time, beyond one short stall."""
    during = [one for one in attempts if one["site"] == site and one["end"] >= start and one["begin"] <= end]
    expected = f"expected at most one stall of up to {STALL_SECONDS} s"
    if not during:
        return f"the probe made no attempt at {site}, so the round proves nothing"
    if failed := [one for one in during if "error" in one]:
        first = min(failed, key=lambda one: one["begin"])
        return (
            f"{len(failed)} of {len(during)} attempts failed at {site}, {expected}; "
            f"the first was {first['action']} at {clock(first['begin'])}: {first['error']}"
        )
    if slow := [one for one in during if one["waited"] >= SLOW_SECONDS]:
        began, ended = min(one["end"] - one["waited"] for one in slow), max(one["end"] for one in slow)
        if ended - began > STALL_SECONDS:
            return (
                f"{len(slow)} of {len(during)} attempts at {site} waited for {SLOW_SECONDS} s or more, "
                f"from {clock(began)} to {clock(ended)}; {expected}"
            )
    return ""
