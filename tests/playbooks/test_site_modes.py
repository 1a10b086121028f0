"""Which operations one of two sites refuses, by what its site agent says. Only the plays that decide this are run."""

import http.server
import json
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from replicated_site import ReplicatedSite, plays_of

Run = Callable[..., tuple[int, str]]
MODE_PLAY = "With two sites"
THREE = ["mail1", "mail2", "mail3"]
FOLLOWED = {"mode": "active", "standby": True, "other_up": True, "witness_members_up": 3}
WITNESS = {"mail_witness": {"name": "witness1", "address": "192.0.2.9"}}


@pytest.fixture(name="run")
def fixture_run(tmp_path: Path) -> Iterator[Run]:
    answer: dict[str, Any] = {}

    class Agent(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(answer).encode())

    server = http.server.HTTPServer(("127.0.0.1", 0), Agent)
    threading.Thread(target=server.serve_forever, daemon=True).start()

    def run(
        playbook: str, play: str, nodes: list[str], status: dict[str, Any], down: tuple[str, ...] = (), **variables: Any
    ) -> tuple[int, str]:
        answer.update(status)
        site, own, far = (
            ReplicatedSite(tmp_path),
            {node: f"192.0.2.{node[-1]}" for node in nodes},
            {"far1": "192.0.2.61"},
        )
        sites = [
            {"name": name, "mailservers": hosts, "databases": hosts}
            for name, hosts in (("site_a", own), ("site_b", far))
        ]
        site.write("site.yml", {"site_a": {"hosts": dict.fromkeys(nodes)}})
        given = {"mail_sites": sites, "mail_ports": {"site_status": server.server_port}, "node": "mail1", **variables}
        # A later play shows whether the run went on.
        last = {"hosts": "localhost", "gather_facts": False, "tasks": [{"ansible.builtin.debug": {"msg": "Went on."}}]}
        code, output = site.play(
            [*plays_of(playbook, play), last], nodes, "-i", "site.yml", "-e", json.dumps(given), down=down
        )
        assert ("Went on." in output) == (code == 0), output
        return code, output

    yield run
    server.shutdown()
    server.server_close()


@pytest.mark.parametrize(
    ("playbook", "play", "nodes", "status", "variables", "refusal"),
    [
        ("restore.yml", MODE_PLAY, THREE, {"mode": "passive"}, {}, "site_a is passive. Use the inventory of site_b"),
        ("restore.yml", MODE_PLAY, THREE, {"mode": "passive"}, {"mail_sites": []}, ""),
        ("restore.yml", MODE_PLAY, THREE, {"mode": "active"}, {"down": ("mail1",)}, ""),
        ("restore.yml", MODE_PLAY, ["mail1"], {}, {"down": ("mail1",)}, "no site agent of site_a answers"),
        ("upgrade-node.yml", MODE_PLAY, THREE, {"mode": "closed"}, {}, "or run mail.ha.rejoin_site"),
        ("upgrade-node.yml", MODE_PLAY, ["mail1"], {"mode": "passive", "other_active": True}, {}, ""),
        ("upgrade-node.yml", MODE_PLAY, ["mail1"], {"mode": "active"}, {}, "with -e to=site_b first"),
        ("upgrade-node.yml", MODE_PLAY, ["mail1"], {"mode": "active"}, {"accept_outage": True}, ""),
        ("upgrade-node.yml", MODE_PLAY, ["mail1"], FOLLOWED, {"accept_outage": True, **WITNESS}, "site_b take over"),
        ("upgrade-node.yml", MODE_PLAY, ["mail1"], FOLLOWED | {"other_up": False}, {}, "closed until site_b answers"),
        (
            "maintenance.yml",
            MODE_PLAY,
            ["mail1"],
            {"mode": "passive", "other_active": True},
            {"state": "enter", "mail_objectives": {"rpo": {"site": 0}}},
            "site_b accepts no mail while it is down",
        ),
        ("maintenance.yml", MODE_PLAY, ["mail1"], {"mode": "active"}, {"state": "exit"}, ""),
        ("remove-node.yml", MODE_PLAY, THREE, {"mode": "active", "witness_members_up": 2}, WITNESS, "lose its quorum"),
        ("upgrade-node.yml", MODE_PLAY, THREE, {"mode": "active", "witness_members_up": 3}, WITNESS, ""),
        ("upgrade-node.yml", MODE_PLAY, THREE, {"mode": "passive", "witness_members_up": 2}, WITNESS, ""),
        ("rebuild-node.yml", "1.", ["mail1"], {}, {}, "and then mail.ha.rejoin_site with -e site=site_a"),
        ("rebuild-node.yml", "1.", THREE, {"mode": "closed"}, {}, ""),
        ("check-certificates.yml", "Check which certificates the mail", THREE, {"mode": "passive"}, {}, ""),
        ("migrate-store.yml", "1.", THREE, {}, {}, "found two sites, expected none"),
        ("drill.yml", "Drill", ["mail1"], {"mode": "active"}, {"drill_fault": "any"}, "Use mail.ha.drill_site"),
    ],
)
def test_operation(
    run: Run,
    *,
    playbook: str,
    play: str,
    nodes: list[str],
    status: dict[str, Any],
    variables: dict[str, Any],
    refusal: str,
) -> None:
    code, output = run(playbook, play, nodes, status, **variables)
    assert code == (2 if refusal else 0) and refusal in output, output
