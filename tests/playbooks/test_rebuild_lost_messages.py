"""The last rebuild after a recovery does not wait for a health that only the operator can restore."""

import json
from pathlib import Path

import pytest
from replicated_site import ReplicatedSite, plays_of

NODES = ["mail1", "mail2", "mail3"]
REPORT = '4Abc may be lost: it vanished. Run "queue-journal dismiss 4Abc".'


def rebuild(directory: Path, problems: list[str], remaining: list[str]) -> tuple[int, str]:
    """Of mail2, with only the tasks that concern these reports."""
    site = ReplicatedSite(directory)
    for node in NODES:
        status = json.dumps({"problems": problems if node == "mail3" else []})
        site.write(f"{node}/usr/local/lib/ha-mail/queue-journal", f"#!/bin/sh\necho '{status}'\nexit 1\n")
    warn, read, end, say = plays_of("rebuild-node.yml", "Warn of messages", "5.", "6.", "7.")
    (gate,) = (task for task in end["tasks"] if task["name"].startswith("Wait until"))
    facts = {"__rebuild_recovers": True, "__rebuild_remaining": remaining, "__rebuild_absent": ["mail2", *remaining]}
    plays = [
        warn | {"tasks": [{"ansible.builtin.set_fact": facts}, *warn["tasks"]]},
        read | {"tasks": read["tasks"][1:]},
        end | {"hosts": "mail3", "tasks": [{"ansible.builtin.debug": {"msg": "Waited."}, "when": gate["when"]}]},
        say | {"tasks": [task for task in say["tasks"] if task["name"].startswith("Fail")]},
    ]
    return site.play(plays, NODES, "-e", "node=mail2")


def test_it_warns_at_its_start_and_fails_without_a_wait(tmp_path: Path) -> None:
    code, output = rebuild(tmp_path, ["DEGRADED: something else", REPORT], [])
    assert code == 2 and "You can do so while this runs. mail3: 4Abc may be lost" in output, output
    assert "mail2 is rebuilt, but" in output and "Waited." not in output and "something else" not in output


def test_an_earlier_rebuild_only_warns(tmp_path: Path) -> None:
    code, output = rebuild(tmp_path, [REPORT], ["mail1"])
    assert code == 0 and "mail3: 4Abc may be lost" in output, output


@pytest.mark.parametrize("problems", [[], ["A replay is open."]])
def test_anything_else_is_left_to_the_gate(tmp_path: Path, problems: list[str]) -> None:
    code, output = rebuild(tmp_path, problems, [])
    assert code == 0 and "Waited." in output and "WARNING: the cluster" not in output, output
