"""The test suite itself: what has to run after a change, in which order, and what is recorded."""

import dataclasses
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time

import pytest
import yaml

from tests.suite import changes, parts, running

ROOT = pathlib.Path(__file__).resolve().parents[2]
SUITE = parts.read()
FILES = changes.files(ROOT)
PLUGINS = "plugins"


def runs_after(name):
    """Parts to which one file matters."""
    return {part.name for part in SUITE.parts if changes.relevant(SUITE, part, [name])}


def test_every_pattern_means_a_file():
    """A path that has moved would leave its part green for ever."""
    patterns = {pattern for part in SUITE.parts for pattern in part.covers + part.reads}.union(SUITE.common)
    dead = {pattern for pattern in patterns if not any(changes.matches(name, (pattern,)) for name in FILES)}
    assert {
        pattern for pattern in dead if not pattern.startswith(("molecule/", "playbooks/group_vars/all/wiring/"))
    } == set()


def test_no_two_files_that_make_unit_collects_have_one_name():
    """pytest would leave the second one out, with an error."""
    names = [path.name for folder in ("tests/unit", "tests/playbooks") for path in (ROOT / folder).rglob("test_*.py")]
    assert sorted(names) == sorted(set(names))


def test_a_role_is_tested_by_what_covers_it_and_nothing_else():
    found = runs_after("roles/haproxy/templates/haproxy.cfg.j2")
    assert {
        "role-haproxy",
        "render-loadbalancer",
        "failover-loadbalancers",
        "service",
        "lab-build",
        "idempotence",
    } <= found
    assert not found & {
        "check-mode",
        "role-postfix",
        "firewall-pair",
        "firewalls-simulated",
        "ledger",
        "layout-split",
        "drift",
    }


def test_check_mode_is_tried_when_tasks_change():
    for name in ("roles/haproxy/tasks/configure.yml", "playbooks/group_vars/all/wiring/haproxy.yml"):
        assert {"check-mode", "idempotence-check-mode", "idempotence"} <= runs_after(name)
    assert "idempotence-check-mode" in runs_after("plugins/modules/mail_account.py")


def test_every_tracked_file_is_assigned():
    tracked = [name for name in changes.git(ROOT, "ls-files", "-z").split("\0") if name in FILES]
    assert tracked
    assert changes.unassigned(SUITE, tracked) == [], "add these to a part's `covers` or to an area in tests/parts.yml"


@pytest.mark.parametrize("name", ["ansible.cfg", "a/new/place"])
def test_common_and_unassigned_files_count_for_all(name):
    assert runs_after(name) == {part.name for part in SUITE.parts}


@pytest.mark.parametrize(
    "name", ["playbooks/group_vars/all/wiring/cluster.yml", f"{PLUGINS}/plugin_utils/_topology/topology.py"]
)
def test_a_fix_in_the_wiring_builds_a_site_and_outdates_few_parts(name):
    assert {"new-site-build", "lab-build", "playbooks"} <= runs_after(name) and len(runs_after(name)) < 20


def test_a_part_depends_on_the_test_files_that_it_imports(tmp_path):
    checkout = Checkout(tmp_path, a={"run": "true tests/e2e/test_a.py"}, b={"covers": ["tests/e2e/test_b*"]}, c={})
    checkout.write("tests/e2e/test_a.py", "from tests.support import (\n    mail,\n)\n")
    checkout.write("tests/e2e/test_b.py", "import neighbour\n")
    checkout.write("tests/support/mail.py", "from .nodes import on\n")
    for name, expected in (("support/nodes.py", "a"), ("e2e/neighbour.py", "b"), ("e2e/conftest.py", "a b")):
        checkout.write(f"tests/{name}", "")
        checkout.run("--all")
        checkout.write(f"tests/{name}", "# changed")
        assert checkout.run("--all") == expected


def test_a_part_depends_on_the_package_that_it_runs():
    assert {"torture-lmtp", "torture-leader", "new-site-torture"} <= runs_after("tests/torture/schedule.py")


def test_the_core_builds_one_lab():
    core = [part for part in SUITE.parts if part.core]
    assert {part.lab for part in core} == {"", "internet"} and next(part for part in core if part.lab).makes


def test_documentation_invalidates_only_the_parts_that_read_it():
    readers = {
        "docs/operations.md": {"operations-manual"},
        "roles/upgrade/README.md": {"upgrade-failures"},
        "roles/firewall_pair/README.md": {"firewalls-simulated"},
        "docs/help-desk.md": {"help-desk", "help-desk-site", "help-desk-backups", "shared-mailboxes", "webmail"},
        "docs/first-site.md": {"playbooks"},
        "docs/extra-settings.md": {"filter-with-daemons"},
        "docs/runbooks.md": {"monitoring-local", "runbooks"},
        "docs/lost-control-node.md": {"lost-control-node"},
    }
    for name in FILES:
        if name.endswith(".md") or re.fullmatch(rf"{PLUGINS}/(filter|test)/.*\.yml", name):
            sanity = {"sanity"} if name.startswith(PLUGINS) else set()
            assert runs_after(name) == {"lint", "unit", "unit-node"} | sanity | readers.get(name, set()), name
    assert changes.RECORD not in FILES, "recording a pass must not invalidate it"


def test_content_command_and_environment_are_in_the_checksum():
    part = SUITE.parts[0]
    assert (
        len(
            {
                changes.fingerprint(SUITE, part, FILES),
                changes.fingerprint(SUITE, part, {**FILES, "Makefile": "another"}),
                changes.fingerprint(SUITE, dataclasses.replace(part, run="true"), FILES),
                changes.fingerprint(dataclasses.replace(SUITE, environment={}), part, FILES),
            }
        )
        == 4
    )


def test_parts_that_run_together_are_neighbours_on_one_lab():
    for part in SUITE.parts:
        group = SUITE.group(part)
        first = SUITE.parts.index(group[0])
        assert list(SUITE.parts[first : first + len(group)]) == group
        assert {member.lab for member in group} == {part.lab}


class Checkout:
    """A repository with a copy of the suite, whose parts and labs only write their names to a file.

    Each part covers the file src/NAME. The first part, `core`, is the core.
    """

    def __init__(self, base, **definitions):
        self.base, self.root, self.trace = base, base / "checkout", base / "trace"
        shutil.copytree(ROOT / "tests/suite", self.root / "tests/suite", ignore=shutil.ignore_patterns("__pycache__"))
        definitions = {"core": {"core": True}, **definitions}
        self.write(
            "tests/parts.yml",
            yaml.safe_dump(
                {
                    "labs": {
                        name: {"environment": {"LAB": name}, "make": 'echo "+$LAB" >>"$TRACE"; test -z "${NO_LAB:-}"'}
                        for name in ("cluster", "other")
                    },
                    "documentation": ["*.md"],
                    "without_tests": ["tests/*"],
                    "common": ["shared"],
                    "deployed": ["src/*"],
                    "environment": {},
                    "areas": {},
                    "parts": {
                        name: {
                            "covers": [f"src/{name}"],
                            **fields,
                            "run": f'echo {name} >>"$TRACE"; {fields.get("run", "")}',
                        }
                        for name, fields in definitions.items()
                    },
                },
                sort_keys=False,
            ),
        )
        for name in definitions:
            self.write(f"src/{name}", "1")
        self.write(".gitignore", "/.cache/\n__pycache__/\n")
        self.write("roles/README.md", "")
        self.write("lab/down", '#!/bin/sh\necho "-$LAB" >>"$TRACE"\n').chmod(0o755)
        self.git("init", "--quiet")
        self.commit()

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def git(self, *arguments):
        subprocess.run(
            ["git", "-c", "user.name=t", "-c", "user.email=t@example.org", *arguments],
            cwd=self.root,
            check=True,
            capture_output=True,
        )

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "--quiet", "-m", "change")

    def record(self):
        return json.loads((self.root / changes.RECORD).read_text())["parts"]

    def amend_record(self, **fields_by_part):
        entries = {name: {**entry, **fields_by_part.get(name, {})} for name, entry in self.record().items()}
        self.write(changes.RECORD, json.dumps({"parts": entries}))

    def run(self, *arguments, code=0, **environment):
        """Run the suite and check its exit code; returns what ran, with +LAB for a build and -LAB for a removal."""
        self.trace.write_text("")
        program = (
            "import pathlib, sys; from tests.suite import labs, __main__ as program; "
            f"labs.MARKS = pathlib.Path({str(self.base / 'marks')!r}); sys.exit(program.main())"
        )
        done = subprocess.run(
            [sys.executable, "-c", program, *arguments],
            cwd=self.root,
            check=False,
            text=True,
            env={"PATH": os.environ["PATH"], "TRACE": str(self.trace), **environment},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        self.output = done.stdout
        assert done.returncode == code and "Traceback" not in self.output, self.output
        self.last_line = self.output.splitlines()[-1]
        return " ".join(self.trace.read_text().split())


ON_LAB = {"lab": "cluster"}


def passed_on(day, seconds=100):
    return {"passed": f"2020-01-{day:02}T00:00:00Z", "seconds": seconds}


def test_the_core_is_the_same_whatever_has_changed_or_passed(tmp_path):
    checkout = Checkout(tmp_path, a={**ON_LAB, "core": True}, b={})
    checkout.write("src/b", "2")
    for _ in range(2):
        assert checkout.run() == "core +cluster a -cluster"
        assert checkout.last_line == "2 passed, 0 failed, 0 skipped"
        assert re.search(r"a: passed after \d+ s \(2 of 2\)", checkout.output)


@pytest.mark.parametrize("summary", ["2 skipped", "7 passed, 1 skipped"])
def test_the_core_fails_unless_all_of_it_ran(tmp_path, summary):
    checkout = Checkout(tmp_path, a={"core": True, "run": f"echo '{summary} in 0.1s'"})
    checkout.run(code=1)
    checkout.run(code=1, LIMIT="100")


def test_a_part_that_is_up_to_date_is_not_repeated(tmp_path):
    checkout = Checkout(tmp_path, a=ON_LAB, b=ON_LAB, c={})
    assert checkout.run("--all") == "core +cluster a b c -cluster"
    assert checkout.last_line == "4 passed, 0 failed, 0 skipped"
    assert checkout.run("--all") == checkout.run("--changed") == ""
    assert checkout.last_line.startswith("Nothing to run")


def test_a_failure_keeps_the_other_passes_and_cancels_its_own(tmp_path):
    checkout = Checkout(tmp_path, a={"run": 'test -z "${BREAK:-}"'}, b={})
    assert checkout.run("--all", code=1, BREAK="1") == "core a b"
    assert checkout.last_line == "2 passed, 1 failed, 0 skipped" and "FAILED: a" in checkout.output
    assert checkout.run("--all") == "a"
    checkout.run("a", code=1, BREAK="1")
    assert checkout.run("--changed") == "a"
    assert checkout.run("--changed") == ""


@pytest.mark.parametrize("signal, code", [("KILL", -9), ("TERM", 130)])
def test_a_kill_keeps_the_passes_so_far(tmp_path, signal, code):
    checkout = Checkout(tmp_path, a={}, b={"run": f'test -z "${{KILL:-}}" || {{ kill -{signal} $PPID; sleep 2; }}'})
    checkout.run("--all", code=code, KILL="1")
    assert signal == "KILL" or checkout.last_line == "2 passed, 0 failed, 1 skipped"
    assert set(checkout.record()) == {"core", "a"}
    assert checkout.run("--all") == "b"


def test_a_part_whose_tests_all_skip_has_not_passed(tmp_path):
    checkout = Checkout(
        tmp_path, a={"run": "echo '2 skipped, 1 deselected in 0.1s'"}, b={"run": "echo '1 passed, 2 skipped in 0.1s'"}
    )
    checkout.run("--all", code=1)
    assert checkout.last_line == "2 passed, 0 failed, 1 skipped"
    assert set(checkout.record()) == {"core", "b"}
    checkout.run("a", code=1)


def test_a_pass_holds_for_the_files_that_it_began_with(tmp_path):
    checkout = Checkout(tmp_path, a={"run": "echo 2 >src/a"}, b={})
    checkout.write("src/b", "not committed")
    checkout.run("--all")
    assert checkout.record()["b"]["uncommitted"] and "uncommitted" not in checkout.record()["core"]
    checkout.commit()
    assert checkout.run("--all") == "a"


@pytest.fixture(name="changed")
def fixture_changed(tmp_path):
    """All parts take 100 s. Part a is outdated by a pushed commit; the unpushed one touches c and d."""
    checkout = Checkout(tmp_path, a={}, b={}, c={}, d={}, e={"core": True})
    checkout.run("--all")
    checkout.amend_record(**{name: {"seconds": 100} for name in "abcd"})
    checkout.write("src/a", "2")
    checkout.commit()
    checkout.git("branch", "pushed")
    checkout.git("branch", "--set-upstream-to=pushed")
    for name in ("src/c", "src/d"):
        checkout.write(name, "2")
    checkout.commit()
    return checkout


def test_with_a_limit_the_core_is_followed_by_what_fits_and_the_rest_is_named(changed):
    assert changed.run(LIMIT="90") == "core e"
    assert changed.last_line == "2 passed, 0 failed, 2 skipped" and "Not tested: c d\n" in changed.output
    assert changed.run(LIMIT="140") == "core e c d"


def test_changed_fails_if_a_touched_part_was_left_out(changed):
    assert changed.run("--changed", code=1, LIMIT="90") == "" and "Not tested: c d\n" in changed.output
    assert changed.run("--changed") == "c d"


def test_a_common_file_touches_all_parts(changed):
    changed.write("shared", "2")
    assert changed.run("--changed") == "core a b c d e"


def test_a_fresh_clone_takes_every_outdated_part_also_after_a_commit_of_the_record(changed):
    changed.run()
    changed.commit()
    changed.git("clone", "--quiet", "--depth", "1", changed.root.as_uri(), "../clone")
    changed.root = changed.base / "clone"
    assert changed.run("--changed") == "a c d"


def test_a_new_command_touches_its_part(changed):
    changed.write("tests/parts.yml", (changed.root / "tests/parts.yml").read_text().replace("echo b ", "echo B "))
    assert "B" in changed.run("--changed", BASE="HEAD")


def test_an_interrupted_part_cleans_up_and_its_lab_is_not_used_again(tmp_path):
    interrupted = (
        """[ -z "${KILL:-}" ] || { trap 'echo cleaned >>"$TRACE"' INT; sleep 1; kill -HUP $PPID; sleep 20; }"""
    )
    checkout = Checkout(tmp_path, a={**ON_LAB, "run": interrupted})
    assert checkout.run("--all", code=130, KILL="1") == "core +cluster a cleaned"
    assert checkout.run("--all") == "-cluster +cluster a -cluster"


def test_base_says_where_the_change_begins(changed):
    assert changed.run("--changed", BASE="HEAD") == ""
    assert changed.run(BASE="HEAD~2") == "core e a c d"


def test_a_former_name_selects_its_part(tmp_path):
    checkout = Checkout(tmp_path, idempotence={"formerly": "again"})
    assert checkout.run("again") == "idempotence"


def test_the_estimate_includes_building_the_lab(tmp_path):
    checkout = Checkout(tmp_path, make={**ON_LAB, "makes": True}, a=ON_LAB)
    checkout.run("--all")
    checkout.amend_record(make={"seconds": 300}, a={"seconds": 100})
    checkout.write("src/a", "2")
    assert checkout.run(LIMIT="350") == "core"
    assert checkout.run(LIMIT="450") == "core +cluster a -cluster"


def test_a_part_that_overruns_the_budget_is_stopped_and_skipped(tmp_path):
    checkout = Checkout(tmp_path, a={"run": "sleep 60"})
    checkout.write("src/a", "2")
    assert checkout.run(LIMIT="8") == "core a"
    assert checkout.last_line == "1 passed, 0 failed, 1 skipped"
    assert "a" not in checkout.record()


def test_a_failed_test_counts_although_its_part_is_stopped_later(tmp_path):
    checkout = Checkout(tmp_path, a={"run": "trap 'echo 1 failed, 2 passed in 8.1s; exit 2' INT; sleep 60"})
    checkout.write("src/a", "2")
    assert checkout.run(LIMIT="8", code=1) == "core a"
    assert checkout.record()["a"]["failed"]


def test_options_of_tests_reach_only_named_parts_which_are_then_not_recorded(tmp_path):
    checkout = Checkout(tmp_path, a={"run": 'echo "${PYTEST_ADDOPTS:-none}" >>"$TRACE"'})
    assert checkout.run("--all", PYTEST_ADDOPTS="--co") == "core a none"
    recorded = checkout.record()
    checkout.write("src/a", "2")
    assert checkout.run("a", PYTEST_ADDOPTS="--co") == "a --co"
    assert checkout.record() == recorded and "not recorded, because it ran with PYTEST_ADDOPTS" in checkout.output


def test_a_file_that_changed_during_the_build_is_deployed_again(tmp_path):
    checkout = Checkout(tmp_path, a=ON_LAB)
    definition = checkout.root / "tests/parts.yml"
    definition.write_text(definition.read_text().replace('test -z "${NO_LAB:-}"', 'sleep 0.1; touch "${EDITED:-x}"'))
    assert checkout.run("a", LAB="mine", EDITED="src/a") == "+mine a"
    assert checkout.run("a", LAB="mine") == "+mine a"
    assert checkout.run("a", LAB="mine") == "a"


def test_a_long_part_shows_progress(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(running, "PROGRESS_SECONDS", 0.2)
    assert running.Run(SUITE, {}).command("printf 'TASK [base : Deploy] ***\\nok: [a]\\n'; sleep 2", tmp_path / "a.log")
    assert "a, 0 min: TASK [base : Deploy]\n" in capsys.readouterr().out


def test_parts_that_belong_together_run_together_or_not_at_all(tmp_path):
    checkout = Checkout(tmp_path, enter={"together": ["leave"]}, leave={"together": ["enter"]})
    assert checkout.run("leave") == checkout.run("enter") == "enter leave"
    checkout.amend_record(enter={"seconds": 60}, leave={"seconds": 60})
    checkout.write("src/leave", "2")
    assert checkout.run(LIMIT="100") == "core"
    assert checkout.run(LIMIT="200") == "core enter leave"


def test_a_half_built_lab_is_finished_by_the_part_that_makes_it(tmp_path):
    checkout = Checkout(
        tmp_path,
        half={**ON_LAB, "bare": True, "together": ["make"]},
        make={**ON_LAB, "makes": True, "core": True},
        a=ON_LAB,
    )
    checkout.write("shared", "2")
    assert checkout.run(LIMIT="100") == "core -cluster make -cluster half make a -cluster"
    assert checkout.last_line == "4 passed, 0 failed, 0 skipped"


def test_an_altered_lab_is_rebuilt_for_earlier_parts_only(tmp_path):
    checkout = Checkout(
        tmp_path, a=ON_LAB, upgrade={**ON_LAB, "alters": True, "core": True}, b=ON_LAB, c={"lab": "other"}
    )
    checkout.write("shared", "2")
    assert checkout.run(LIMIT="100") == "core +cluster upgrade -cluster +cluster a b -cluster +other c -other"
    checkout.write("shared", "3")
    assert checkout.run("--all") == "core +cluster a upgrade b -cluster +other c -other"


def test_an_altered_lab_is_rebuilt_instead_of_converged(tmp_path):
    checkout = Checkout(tmp_path, a={**ON_LAB, "alters": True, "run": "sleep 0.1; touch src/b"}, b=ON_LAB)
    assert checkout.run("--all") == "core +cluster a -cluster +cluster b -cluster"


def test_a_lab_is_rebuilt_after_an_altering_part_has_failed(tmp_path):
    checkout = Checkout(tmp_path, upgrade={**ON_LAB, "alters": True, "run": "false"}, b=ON_LAB)
    assert checkout.run("--all", code=1) == "core +cluster upgrade -cluster +cluster b -cluster"


def test_a_whole_run_saves_its_lab_and_later_runs_start_from_that(tmp_path):
    checkout = Checkout(tmp_path, a=ON_LAB, b=ON_LAB)
    definition = yaml.safe_load((checkout.root / "tests/parts.yml").read_text())
    definition["labs"]["cluster"]["snapshots"] = True
    checkout.write("tests/parts.yml", yaml.safe_dump(definition, sort_keys=False))
    mark, saved = tmp_path / "marks/cluster", checkout.root / ".cache/snapshots/cluster/mark"
    checkout.write(
        "lab/snapshot",
        f"""#!/bin/sh
        echo $1 >>"$TRACE"
        [ $1 = restore ] || {{ mkdir -p {saved.parent}; exec cp -p {mark} {saved}; }}
        [ -z "$DAMAGED" ] && cp -p {saved} {mark}""",
    ).chmod(0o755)

    def outdated(*arguments, **environment):
        checkout.amend_record(b={"checksum": "outdated"})
        return checkout.run(*arguments, **environment)

    checkout.write("shared", "2")
    assert checkout.run("--changed") == "core +cluster a b -cluster", "only a whole run saves"
    assert outdated("--all") == "+cluster save b -cluster"
    assert outdated("--changed") == "restore b -cluster"
    checkout.write("src/a", "newer than the snapshot, and not covered by b")
    checkout.run("--all")
    assert outdated("--all") == "restore +cluster b -cluster"
    checkout.write("src/b", "newer than the snapshot")
    assert checkout.run("--all") == "restore +cluster b -cluster"
    assert outdated("--all", DAMAGED="1") == "restore -cluster +cluster save b -cluster"
    os.utime(saved, (0, 0))
    assert outdated("--all") == "+cluster save b -cluster"


def test_a_lab_that_cannot_be_built_fails_its_parts(tmp_path):
    checkout = Checkout(tmp_path, a=ON_LAB, b=ON_LAB)
    assert checkout.run("--all", code=1, NO_LAB="1") == "core +cluster -cluster"
    assert checkout.last_line == "1 passed, 2 failed, 0 skipped"
    assert set(checkout.record()) == {"core"}


def test_named_parts_borrow_the_users_lab_and_are_recorded(tmp_path):
    checkout = Checkout(tmp_path, a=ON_LAB, b={**ON_LAB, "alters": True}, gone={**ON_LAB, "removes": True})
    (tmp_path / "marks").mkdir()
    (tmp_path / "marks/mine").touch()
    assert checkout.run("b", LAB="mine") == "b"
    assert checkout.run("a", LAB="mine", LAYOUT="split") == "a"
    assert set(checkout.record()) == {"b"}, "a pass on another layout is another test"
    checkout.write("src/a", "2")
    assert checkout.run("a", LAB="mine") == "+mine a", "the nodes had the old file"
    assert checkout.run("a", LAB="mine") == "a"
    assert set(checkout.record()) == {"a", "b"}
    assert checkout.run("gone", LAB="mine") == "+cluster gone"


def test_the_list_says_when_each_part_passed(tmp_path):
    checkout = Checkout(tmp_path, a={}, b={}, c={})
    checkout.run("core", "a", "b")
    checkout.amend_record(a={"commit": "4985bf8", "passed": ""}, b=passed_on(2))
    checkout.write("shared", "2")
    checkout.run("core")
    assert checkout.run("--list") == ""
    for line in (
        r"core .* up to date",
        r"a .* undated at 4985bf8 .* recorded commit 4985bf8 is not in this repository",
        r"b .* 2020-01-02 00:00 at \w+ .* shared changed",
        r"c .* never passed",
    ):
        assert re.search(f"(?m)^{line}$", checkout.output), checkout.output
    assert checkout.last_line == "4 parts: 1 up to date, 2 outdated or failed, 1 never passed"


def test_a_part_that_hangs_is_ended_with_all_it_started(tmp_path):
    log, began = tmp_path / "log", time.monotonic()
    assert not running.Run(SUITE, {}).command("sleep 71 & sleep 72", log, timeout=0.5)
    assert time.monotonic() - began < 20 and "stopped after" in log.read_text()
    assert subprocess.run(["pgrep", "-f", "^sleep 7[12]$"], check=False).returncode == 1


@pytest.mark.parametrize(
    "fields, message",
    [
        ({"covers": ["wep"]}, "covers wep, which is no role, no area and no path"),
        ({"lab": "moon"}, "wants the lab moon, expected one of cluster"),
        ({"together": ["wbe"]}, "runs together with wbe, which is no part"),
        ({"coer": True}, "has coer, which is no field of a part"),
    ],
)
def test_mistakes_in_the_list_of_parts_are_named(tmp_path, fields, message):
    checkout = Checkout(tmp_path, a=fields)
    assert checkout.run(code=2) == "" and message in checkout.output


def test_bad_arguments_and_damaged_files_are_refused(tmp_path):
    checkout = Checkout(tmp_path)
    assert checkout.run("wbe", code=2) == "" and "There is no part wbe" in checkout.output
    assert checkout.run(code=2, LIMIT="1h") == "" and "expected whole seconds" in checkout.output
    assert checkout.run(code=2, BASE="nowhere") == "" and "expected a commit" in checkout.output
    checkout.write(changes.RECORD, "<<<<<<< HEAD")
    assert checkout.run(code=2) == "" and "tests/record.json is damaged" in checkout.output
    checkout.write("tests/parts.yml", "parts: x: y")
    assert checkout.run(code=2) == "" and "tests/parts.yml:" in checkout.output


def test_the_last_lines_have_a_cause_of_each_failure(tmp_path):
    checkout = Checkout(tmp_path, a={"run": "echo broken; false"}, b={"run": "seq -f 'E  line %g' 30; false"})
    checkout.run("--all", code=1)
    assert checkout.output.splitlines()[-5:-3] == ["FAILED a: broken", "FAILED b: E  line 1"]


@pytest.mark.parametrize(
    "command", ['ps -p "$speaker"\n' * 40, ["python3", "-c", 'print(["a"][0])\n' * 40]], ids=["shell", "argv"]
)
def test_the_cause_of_a_failure_is_what_the_command_printed(tmp_path, command):
    result = json.dumps({"cmd": command, "delta": "0:00:02", "rc": 0, "stdout": "RR 10"})
    (tmp_path / "log").write_text(f"ok: [mail2]\nfatal: [mail1]: FAILED! => {result}\n", encoding="utf-8")
    assert running.causes(tmp_path / "log") == ['fatal: [mail1]: FAILED! => {"rc": 0, "stdout": "RR 10"}']


def test_the_cause_of_a_failed_torture_run_includes_its_findings(tmp_path):
    (tmp_path / "log").write_text("FAILED user5: UIDs\n    uid-reused: UID 7\nSchedule:\n    fault\n", encoding="utf-8")
    assert running.causes(tmp_path / "log") == ["FAILED user5: UIDs     uid-reused: UID 7"]


def test_the_cause_of_a_failure_includes_a_message_on_the_following_lines(tmp_path):
    text = "fatal: [localhost]: FAILED!\nThe inventory has an error.\n1. mail_seats: empty\n\nPLAY RECAP\n"
    (tmp_path / "log").write_text(text, encoding="utf-8")
    assert running.causes(tmp_path / "log") == [
        "fatal: [localhost]: FAILED! The inventory has an error. 1. mail_seats: empty"
    ]
