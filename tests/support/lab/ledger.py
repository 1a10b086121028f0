"""Mail flow under the loss ledger while a test changes the cluster."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from typing import Any

from .. import ROOT, nodes
from .operations import TIMEOUT_SECONDS, playbook

# Generous, because Ansible takes the CPUs from the nodes.
GAP_SECONDS = 30


def assert_available(report: dict[str, Any]) -> None:
    """The ledger's verdict is about lost and duplicated mail only, so it would pass an outage."""
    assert report["messages"]["accepted"] == report["messages"]["sent"] > 30
    gaps = {probe: row["longest_gap"]["seconds"] for probe, row in report["probes"].items()}
    assert max(gaps.values()) < GAP_SECONDS, gaps


@contextlib.contextmanager
def ledger(name: str) -> Iterator[None]:
    """Send mail during the block. The report must then show no loss, no duplicate and no outage."""
    arguments = ("-e", f"ledger_name={name}")
    nodes.run("outside", "rm", "-rf", f"/var/lib/ha-mail-ledger/{name}", timeout=TIMEOUT_SECONDS)
    playbook("ledger-start", *arguments)
    try:
        yield
    finally:
        playbook("ledger-stop", *arguments)
    playbook("ledger-report", *arguments)
    report = json.loads((ROOT / f".cache/ledger/{name}/report.json").read_text(encoding="utf-8"))
    print(f"\n{name}: {report['messages']['sent']} messages, {json.dumps(report['verdict'])}")
    assert report["verdict"]["ok"]
    assert_available(report)
