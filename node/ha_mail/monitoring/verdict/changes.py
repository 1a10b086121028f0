"""The differences between two verdicts, as lines for the log. No I/O."""

import re
from collections.abc import Iterator

from ansible_collections.mail.ha.plugins.module_utils._health.model import Holders, Verdict

# Ages and counts change in every round. Digits in names and addresses identify the problem.
QUANTITY = re.compile(r"(?<![\w.:-])\d+(\.\d+)?(?!\w|[.:]\w)")


def _problems(verdict: Verdict) -> dict[str, str]:
    return {QUANTITY.sub("N", message): message for message in verdict["problems"]}


def _holders(verdict: Verdict) -> Holders:
    return {**verdict["holders"], "database leader": verdict["database_leader"]}


def changes(old: Verdict | None, new: Verdict) -> Iterator[str]:
    """``old`` is None in the first round."""
    if not old or old["strength"] != new["strength"]:
        yield f"cluster state: {new['strength']}"
    for name, before in (_holders(old) if old else {}).items():
        if (after := _holders(new)[name]) != before:
            yield f"{name} moved from {before or 'no single node'} to {after or 'no single node'}"
    known, current = _problems(old) if old else {}, _problems(new)
    yield from (f"problem: {message}" for key, message in current.items() if key not in known)
    yield from (f"resolved: {message}" for key, message in known.items() if key not in current)
