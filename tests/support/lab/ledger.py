"""Mail flow under the loss ledger while a test changes the cluster."""

from __future__ import annotations

import contextlib
import json
import os
import time
from collections.abc import Iterator
from typing import Any

from .. import ROOT, nodes
from ..waiting import wait_for
from .operations import TIMEOUT_SECONDS, playbook

# Generous, because Ansible takes the CPUs from the nodes.
GAP_SECONDS = 30


def assert_available(report: dict[str, Any], gap_seconds: float = GAP_SECONDS) -> None:
    """The ledger's verdict is about lost and duplicated mail only, so it would pass an outage."""
    assert report["messages"]["accepted"] == report["messages"]["sent"] > 30
    gaps = {probe: row["longest_gap"]["seconds"] for probe, row in report["probes"].items()}
    assert max(gaps.values()) < gap_seconds, gaps


@contextlib.contextmanager
def ledger(name: str, gap_seconds: float = GAP_SECONDS) -> Iterator[None]:
    """Send mail during the block. The report must then show no loss, no duplicate and no outage of `gap_seconds`.

    LEDGER overrides its settings, as for tests/drills. The suite does not record such a run.
    """
    arguments = ("-e", f"ledger_name={name}")
    nodes.run("outside", "rm", "-rf", f"/var/lib/ha-mail-ledger/{name}", timeout=TIMEOUT_SECONDS)
    overrides = json.loads(os.environ.get("LEDGER") or "{}")
    playbook("ledger-start", *arguments, *(("-e", json.dumps({"ledger_overrides": overrides})) if overrides else ()))
    try:
        yield
    finally:
        playbook("ledger-stop", *arguments)
    playbook("ledger-report", *arguments)
    report = json.loads((ROOT / f".cache/ledger/{name}/report.json").read_text(encoding="utf-8"))
    print(f"\n{name}: {report['messages']['sent']} messages, {json.dumps(report['verdict'])}")
    assert report["verdict"]["ok"]
    assert_available(report, gap_seconds)


def wait_between_outbound_messages(name: str) -> None:
    """A crash within a second of a delivery to another system repeats that delivery (docs/architecture.md).

    The ledger fails on that, and sends its first outbound message just when a test is ready to crash a node.
    """

    def is_between() -> bool:
        lines = nodes.on("outside", "cat", f"/var/lib/ha-mail-ledger/{name}/ledger.jsonl")
        sent = [event["t"] for event in map(json.loads, lines.split("\n")[:-1]) if event.get("p") == "outbound"]
        # At the lab's rate, the next one follows after about 10 s.
        return bool(sent) and 2 < time.time() - sent[-1] < 5

    wait_for(is_between, 120, "a pause of 2 s after an outbound message of the ledger", interval=1)
