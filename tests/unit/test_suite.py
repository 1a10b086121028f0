"""The test suite itself: what has to run after a change, in which order, and what is recorded."""

from __future__ import annotations

import json
import pathlib
import subprocess
import time

import pytest

import tests.suite.__main__ as program
from tests.suite import changes, parts, record, running

ROOT = pathlib.Path(__file__).resolve().parents[2]
SUITE = parts.read()
FILES = changes.files(ROOT)


def runs_after(name):
    """Parts to which one file matters."""
    return {part.name for part in SUITE.parts if changes.relevant(SUITE, part, [name])}


def test_every_pattern_means_a_file():
    """A path that has moved would leave its part green for ever."""
    dead = {pattern for part in SUITE.parts for pattern in part.covers if not any(changes.matches(name, (pattern,)) for name in FILES)}
    assert {pattern for pattern in dead if not pattern.startswith(("molecule/", "playbooks/group_vars/all/wiring/"))} == set()


def test_no_two_files_that_make_unit_collects_have_one_name():
    """pytest would leave the second one out, with an error."""
    names = [path.name for folder in ("tests/unit", "tests/playbooks", "collections/ansible_collections/mail/ha/tests/unit")
             for path in (ROOT / folder).rglob("test_*.py")]
    assert sorted(names) == sorted(set(names))


def test_a_role_is_tested_by_what_covers_it_and_nothing_else():
    found = runs_after("roles/haproxy/templates/haproxy.cfg.j2")
    assert {"role-haproxy", "render-loadbalancer", "lose-loadbalancers", "service", "lab", "again"} <= found
    assert not found & {"check-mode", "role-postfix", "firewall-pair", "firewalls-simulated", "ledger", "layout-split", "drift"}


def test_check_mode_is_tried_when_tasks_change():
    for name in ("roles/haproxy/tasks/configure.yml", "playbooks/group_vars/all/wiring/haproxy.yml"):
        assert {"check-mode", "again-check-mode", "again"} <= runs_after(name)
    assert "again-check-mode" in runs_after("collections/ansible_collections/mail/ha/plugins/modules/mail_account.py")


def test_what_nobody_covers_counts_for_all():
    assert runs_after("playbooks/group_vars/all/wiring/cluster.yml") == {part.name for part in SUITE.parts}
    assert runs_after("collections/ansible_collections/mail/ha/plugins/module_utils/topology.py") == {part.name for part in SUITE.parts}
    assert runs_after("a/new/place") == {part.name for part in SUITE.parts}


def test_prose_is_read_by_linters_only_and_the_record_by_nobody():
    assert runs_after("roles/haproxy/README.md") >= {"unit", "lint"}
    assert runs_after("docs/measurements.md") == {"unit", "lint"}
    assert changes.RECORD not in FILES, "the record says that parts are green; it must not change that"


def test_another_content_or_command_is_another_part():
    part = SUITE.parts[0]
    assert changes.fingerprint(SUITE, part, FILES) != changes.fingerprint(SUITE, part, {**FILES, "Makefile": "another"})
    changed = parts.Part(**{**part.__dict__, "run": "true"})
    assert changes.fingerprint(SUITE, part, FILES) != changes.fingerprint(SUITE, changed, FILES)


TEXT = """
labs: {cluster: {environment: {LAB: suite-test-%s}, make: echo made >>%s}}
without_tests: ['*.md']
environment: {}
areas: {web: ['web/*']}
parts:
  quick: {run: echo quick >>%s, covers: [], reads: ['*'], core: true}
  mail: {run: echo mail >>%s, covers: ['mail/*'], lab: cluster}
  web: {run: echo web >>%s, covers: [web], lab: cluster}
"""


@pytest.fixture(name="checkout")
def fixture_checkout(tmp_path, monkeypatch):
    """A checkout with three parts, in which each part writes its name to a file; `run(*arguments)` gives (exit code, [name])."""
    root, trace = tmp_path / "checkout", tmp_path / "trace"
    for name in ("tests", "web", "mail", "lab"):
        (root / name).mkdir(parents=True)
    (root / "web/page").write_text("1")
    (root / "mail/box").write_text("1")
    (root / "tests/parts.yml").write_text(TEXT % (tmp_path.name, *[trace] * 4))
    (root / ".gitignore").write_text("/.cache/\n")
    down = root / "lab/down"
    down.write_text("#!/bin/sh\n")
    down.chmod(0o755)

    def git(*arguments):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.org", *arguments], cwd=root, check=True, capture_output=True)

    git("init", "--quiet")
    git("add", "-A")
    git("commit", "--quiet", "-m", "first")
    monkeypatch.setattr(program, "ROOT", root)
    monkeypatch.setattr(program, "RECORD", root / changes.RECORD)
    monkeypatch.setattr(program, "LOGS", root / ".cache/test")
    monkeypatch.setattr(program, "FOUND", root / ".cache/test/green.json")
    monkeypatch.setattr(running, "ROOT", root)
    monkeypatch.setattr(running, "LOGS", root / ".cache/test")
    monkeypatch.setattr(running, "MARKS", tmp_path / "marks")
    monkeypatch.setattr(program.parts, "read", lambda: parts.load((root / "tests/parts.yml").read_text(), []))
    monkeypatch.setattr(program.machine, "speed", lambda: 1.0)

    def run(*arguments):
        trace.write_text("")
        monkeypatch.setattr("sys.argv", ["tests/run", *arguments])
        return program.main(), trace.read_text().split()

    run.root, run.git, run.trace = root, git, trace
    return run


def test_the_record_makes_a_fresh_clone_leave_out_what_is_green(checkout, capsys):
    assert checkout() == (0, ["quick", "made", "mail", "web"]), "in order, and the lab once"
    assert not program.RECORD.exists(), "only --all writes it"
    assert checkout("--all") == (0, [])
    checkout.git("add", "-A")
    checkout.git("commit", "--quiet", "-m", "record")
    assert changes.since(checkout.root, "HEAD~1") == [], "the record is no reason to run anything"
    program.FOUND.unlink()
    assert checkout() == (0, ["quick"])
    assert "web" in capsys.readouterr().out
    (checkout.root / "web/page").write_text("2")
    assert checkout() == (0, ["quick", "made", "web"])
    assert "0 failed, 1 skipped" in capsys.readouterr().out


def test_no_record_for_a_red_part_or_a_changed_tree(checkout, capsys):
    file = checkout.root / "tests/parts.yml"
    good = file.read_text()
    file.write_text(good.replace("echo web >>", "false; echo web >>"))
    checkout.git("commit", "--quiet", "-am", "red")
    code, ran = checkout("--all")
    assert code == 1 and "web" not in ran and not program.RECORD.exists()
    assert "FAILED: web" in capsys.readouterr().out
    file.write_text(good)
    checkout.git("commit", "--quiet", "-am", "mended")
    (checkout.root / "mail/box").write_text("2")
    assert checkout("--all")[0] == 1 and not program.RECORD.exists(), "not committed"
    checkout.git("commit", "--quiet", "-am", "changed")
    assert checkout("--all")[0] == 0
    assert set(record.read(program.RECORD)) == {"quick", "web", "mail"}


def test_all_goes_on_where_it_was_interrupted(checkout, monkeypatch):
    real = running.Run.command

    def interrupted(self, text, *arguments, **keywords):
        if "web" in text:
            raise KeyboardInterrupt
        return real(self, text, *arguments, **keywords)

    monkeypatch.setattr(running.Run, "command", interrupted)
    assert checkout("--all") == (130, ["quick", "made", "mail"])
    assert set(record.read(program.RECORD)) == {"quick", "mail"}, "a fresh clone runs the rest"
    monkeypatch.setattr(running.Run, "command", real)
    assert checkout("--all") == (0, ["web"]), "and the lab is still up"
    (checkout.root / "mail/box").write_text("2")
    checkout.git("add", "-A")
    checkout.git("commit", "--quiet", "-m", "changed")
    monkeypatch.setattr(running.Run, "command", interrupted)
    before = record.read(program.RECORD)["mail"]
    checkout("--all")
    (checkout.root / "web/page").write_text("2")
    checkout.git("commit", "--quiet", "-am", "changed too")
    assert checkout("--all")[0] == 130
    after = record.read(program.RECORD)
    assert set(after) == {"quick", "mail", "web"} and after["mail"] != before, "how long web takes is still known"


def test_a_part_whose_files_change_while_it_runs_is_not_green(checkout, monkeypatch):
    real = running.Run.command

    def changing(self, text, *arguments, **keywords):
        (checkout.root / "mail/box").write_text("changed meanwhile")
        return real(self, text, *arguments, **keywords)

    monkeypatch.setattr(running.Run, "command", changing)
    checkout()
    assert set(record.read(program.FOUND)) == {"web"}


def test_parts_by_name_take_the_lab_that_is_up(checkout, monkeypatch):
    monkeypatch.setenv("LAB", f"mine-{checkout.root.parent.name}")
    assert checkout("web") == (0, ["made", "web"])
    assert checkout("web", "mail") == (0, ["mail", "web"])
    assert checkout("wbe")[0] == 2


def test_no_part_begins_that_would_end_after_the_limit(checkout, monkeypatch, capsys):
    monkeypatch.setenv("LIMIT", "50")
    record.write(program.FOUND, {"web": record.Green("abc", 100, "old"), "quick": record.Green("abc", 100, "old")})
    assert checkout() == (0, ["quick", "made", "mail"]), "the core runs whatever it takes"
    assert "There was no time for 1 parts" in capsys.readouterr().out
    # The first part takes its time, and nobody knows how long the others do.
    program.FOUND.unlink()
    monkeypatch.setattr(running.Run, "spent", lambda self: self.limit * 0.8)
    assert checkout() == (0, ["quick"])


def test_a_part_that_has_to_run_takes_the_place_of_one_in_the_core(checkout, monkeypatch):
    file = checkout.root / "tests/parts.yml"
    file.write_text(file.read_text().replace("lab: cluster}\n  web: ", "lab: cluster, core: true, instead: [web]}\n  web: "))
    checkout.git("commit", "--quiet", "-am", "two in the core")
    assert checkout() == (0, ["quick", "made", "mail", "web"]), "not green yet"
    assert checkout() == (0, ["quick", "made", "mail"])
    (checkout.root / "web/page").write_text("2")
    checkout.git("commit", "--quiet", "-am", "another page")
    monkeypatch.setenv("LIMIT", "1")
    record.write(program.FOUND, {**record.read(program.FOUND), "web": record.Green("abc", 100, "old")})
    assert checkout() == (0, ["quick", "made", "web"]), "in the core now, so it runs whatever it takes"


def test_a_part_that_hangs_is_ended_with_all_it_started(checkout, tmp_path):
    run = running.Run({}, {}, {})
    log, began = tmp_path / "log", time.monotonic()
    assert not run.command("sleep 71 & sleep 72", log, patience=0.5)
    assert time.monotonic() - began < 20 and "ended after" in log.read_text()
    assert subprocess.run(["pgrep", "-f", "^sleep 7[12]$"], check=False).returncode == 1


@pytest.mark.parametrize("old, new, words", [
    ("covers: [web]", "covers: [wep]", "covers wep, which is no role, no area and no path"),
    ("[web], lab: cluster", "[web], lab: moon", "wants the lab moon, expected one of cluster"),
    ("core: true", "core: true, instead: [wbe]", "may give way to wbe, which is no part"),
    ("core: true", "coer: true", "has coer, which is no field of a part"),
    ("parts:\n", "parts: x: y\n", "tests/parts.yml:"),
])
def test_mistakes_in_the_list_of_parts_are_named(checkout, capsys, old, new, words):
    file = checkout.root / "tests/parts.yml"
    file.write_text(file.read_text().replace(old, new))
    assert checkout()[0] == 2
    assert words in capsys.readouterr().err


@pytest.mark.parametrize("command", ['ps -p "$speaker"\n' * 40, ["python3", "-c", 'print(["a"][0])\n' * 40]], ids=["shell", "argv"])
def test_the_cause_of_a_failure_is_what_the_command_printed(tmp_path, command):
    result = json.dumps({"cmd": command, "delta": "0:00:02", "rc": 0, "stdout": "RR 10"})
    (tmp_path / "log").write_text(f"ok: [mail2]\nfatal: [mail1]: FAILED! => {result}\n", encoding="utf-8")
    assert running.causes(tmp_path / "log") == ['fatal: [mail1]: FAILED! => {"rc": 0, "stdout": "RR 10"}']
