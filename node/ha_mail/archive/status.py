"""The health check. It only reads files, so it needs no lock and creates nothing."""

from __future__ import annotations

import shutil
import time

from ha_mail import Problem
from ha_mail.archive import chain, second_copy, state, store
from ha_mail.archive.records import Data
from ha_mail.archive.settings import Settings

SILENCE_SECONDS, NIGHTLY_SECONDS = 300, 36 * 3600
LEAST_FREE_BYTES = 1_000_000_000


def read(settings: Settings) -> Data:
    """{entries, copied, complete_until, failing, problems}"""
    try:
        store.require(settings)
        entries = chain.end(settings.root).number
    except Problem as problem:
        return {"entries": 0, "copied": None, "complete_until": 0, "failing": {}, "problems": [str(problem)]}
    service, nightly, now = state.read(settings, "service"), state.read(settings, "nightly"), time.time()
    created = (settings.root / "state/ready").stat().st_mtime
    problems = [*service.get("problems", ()), *state.read(settings, "check").get("problems", ())[:5]]
    problems += nightly.get("problems", ())
    if now - max(service.get("complete_until", 0), created) > SILENCE_SECONDS:
        problems.append('The archive is more than five minutes behind. See "journalctl -u ha-mail-archive".')
    if now - nightly.get("time", created) > NIGHTLY_SECONDS:
        problems.append('The nightly run is overdue. See "journalctl -u ha-mail-archive-nightly".')
    if settings.forward_host and (refused := state.read(settings, "forward").get("refused")):
        problems.append(f"{settings.forward_host} has refused {len(refused)} messages, such as number {refused[0]}.")
    if (free := shutil.disk_usage(settings.root).free) < LEAST_FREE_BYTES:
        problems.append(f"{free // 1_000_000} MB are free in {settings.path}, expected 1000 or more.")
    return {
        "entries": entries,
        "copied": second_copy.known(settings).get("number", 0) if settings.second_copy else None,
        "complete_until": service.get("complete_until", 0),
        "failing": service.get("failing", {}),
        "problems": list(dict.fromkeys(problems)),
    }


def text(found: Data) -> str:
    """The same for people."""
    copied = "there is no second copy" if found["copied"] is None else f"the second copy has {found['copied']}"
    lines = [f"The chain has {found['entries']} entries, and {copied}."]
    lines += [reason for reason in found["failing"].values() if reason not in found["problems"]]
    return "\n".join(lines + [f"! {problem}" for problem in found["problems"]])
