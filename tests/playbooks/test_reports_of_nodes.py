"""Reports on what nodes know, as a user runs them: on nodes that answer, and on some that cannot be reached."""

from __future__ import annotations

import json
import random
import sys

import pytest

from tests.support import ROOT
from tests.support.sites import Site, words

sys.path.append(str(ROOT / "tests/unit/plugins/module_utils"))
from mail_world import NODES, World

# In the place of journalctl and postqueue: they show what the node that runs them has.
PROGRAM = """#!{python}
import os, pathlib, re, sys
place = pathlib.Path("{place}") / os.environ["NODE"]
if sys.argv[0].endswith("postqueue"):
    sys.exit(sys.stdout.write((place / "queue").read_text()) and 0)
options = dict(word.partition("=")[::2] for word in sys.argv[1:])
begin = float(options.get("--since", "").removeprefix("@") or 0) if options.get("--since", "").startswith("@") else 0
lines = [line for line in (place / "log").read_text().splitlines(True) if float(line.split()[0]) >= begin
         and re.search(options.get("--grep", ""), line.partition("]: ")[2], re.I)]
sys.stdout.writelines(reversed(lines) if "--reverse" in options else lines)
sys.exit(not lines)
"""


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    made = Site("lab", tmp_path)
    made.without_firewalls()
    return made


def inhabited(site, world, *gone):
    """Let the mailservers of a site answer on this machine, each with its own log and queue, but for those that are gone."""
    programs = site.directory / "programs"
    programs.mkdir()
    for name in ("journalctl", "postqueue"):
        (programs / name).write_text(PROGRAM.format(python=sys.executable, place=site.directory), encoding="utf-8")
        (programs / name).chmod(0o755)
    site.environment["PATH"] = f"{programs}:{site.environment['PATH']}"
    hosts = {}
    for node in set(NODES) - set(gone):
        (site.directory / node).mkdir()
        (site.directory / node / "log").write_text("".join(world.log[node]), encoding="utf-8")
        (site.directory / node / "queue").write_text("".join(world.queue[node]), encoding="utf-8")
        python = site.directory / node / "python"
        python.write_text(f"#!/bin/sh\nNODE={node} exec {sys.executable} \"$@\"\n", encoding="utf-8")
        python.chmod(0o755)
        hosts[node] = {"ansible_connection": "local", "ansible_python_interpreter": str(python)}
    (site.inventory / "zz_answering.yml").write_text(json.dumps({"all": {"hosts": hosts}}), encoding="utf-8")


def test_a_message_is_followed_through_all_nodes(site):
    """One node is gone: it is named, and what the others know is shown."""
    world = World(random.Random(11))
    for route in ("mailbox", "forwarded", "refused", "waiting", "folder"):
        world.message(route)
    sent = world.sent[-1]
    inhabited(site, world)
    run = site.play_forked(
        ROOT / "playbooks/trace-message.yml", "-e", json.dumps({"subject": sent["subject"], "since": "yesterday"})
    )
    assert run.returncode == 0, run.stdout
    assert f"{sent['recipient']}: DELIVERED: in the mailbox of {sent['recipient']}, folder Shops/Müller" in words(run)
    assert "1 message with subject " in words(run) and not site.touched.exists()
    run = site.play_forked(ROOT / "playbooks/trace-message.yml", "-e", json.dumps({"subject": "Dear {{ first_name }}"}))
    assert (
        "No message with subject 'Dear {{ first_name }}' in the logs of mail1, mail2 and mail3 since 2 days ago (UTC)."
        in words(run)
    ), run.stdout


def test_queues_of_nodes_that_are_gone(site):
    """mail1 and mail3 answer, but there is no Postfix on this machine."""
    inhabited(site, World(random.Random(11)), "mail2")
    run = site.play(ROOT / "playbooks/show-queues.yml")
    assert run.returncode == 2, run.stdout
    for sentence in ("mail2: not seen, ", "not counting ", " of 3 queues are known; see above."):
        assert sentence in words(run)


def test_a_search_for_nothing_touches_no_host(site):
    for arguments, sentence in (
        ((), "Nothing says which message; give at least one of -e sender=..."),
        (("-e", "sender=x", "-e", "limit=none"), "limit: found 'none', expected a number of messages, 1 or more."),
    ):
        run = site.play_forked(ROOT / "playbooks/trace-message.yml", *arguments)
        assert run.returncode == 2 and sentence in words(run), run.stdout
        assert not site.touched.exists()


def test_certificates_of_nodes_that_are_gone(site):
    run = site.play_forked(ROOT / "playbooks/check-certificates.yml")
    assert run.returncode == 2, run.stdout
    for host in ("lb1", "lb2", "mail1", "mail2", "mail3"):
        assert f"- {host} could not ask: " in words(run)
    assert "findings, first: lb1 could not ask: " in words(run) and any(
        line.startswith("DAYS  UNTIL") for line in run.stdout.splitlines()[:2]
    )
    site.touched.unlink()
    run = site.play_forked(ROOT / "playbooks/check-certificates.yml", "-e", "check_certificates_format=xml")
    assert (
        "check_certificates_format: found 'xml', expected text or json; give one of them." in words(run)
        and not site.touched.exists()
    )
