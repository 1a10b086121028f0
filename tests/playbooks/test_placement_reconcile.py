"""A run that skips role replicator still stores the newest placement on every mail server."""

import json
from pathlib import Path

from replicated_site import ReplicatedSite

NODES = ["mail1", "mail2", "mail3"]
SEATS = {f"seat{number + 1}": [NODES[number % 3], NODES[(number + 1 + number // 3) % 3]] for number in range(6)}


def test_a_missing_or_old_placement_is_replaced_and_a_current_one_costs_no_task(tmp_path: Path) -> None:
    site = ReplicatedSite(tmp_path)
    for node in NODES:
        site.install(node, SEATS)
    newest = {"serial": 2, "mailservers": NODES, "seats": SEATS}
    site.write("mail1/etc/ha-mail/placement.json", newest)
    site.write("mail2/etc/ha-mail/placement.json", {**newest, "serial": 1})
    tasks = [{"include_role": {"name": "replicator", "tasks_from": name}} for name in ("plan", "reconcile")]
    code, output = site.play([{"hosts": "mailservers", "gather_facts": False, "tasks": tasks}], NODES)
    assert code == 0, output
    for node in NODES:
        assert json.loads(site.read(f"{node}/etc/ha-mail/placement.json")) == newest
        assert site.read(f"{node}/calls") == ""
    # The copy task would have reformatted the file.
    assert "changed: [mail2]" in output and "changed: [mail1]" not in output, output
