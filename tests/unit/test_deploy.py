"""The module deploy and the drift check on real files. tests/e2e/test_deploy.py has systemd, apt and users."""

import json
import os
import random
import shutil

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.mail.ha.plugins.module_utils._deploy import (
    arguments,
    deployment,
    drift,
    previous,
    record,
    units,
)
from ansible_collections.mail.ha.plugins.module_utils._deploy.commands import DeployError
from ansible_collections.mail.ha.plugins.plugin_utils._operations import deploy_request


def request_of(**options):
    validated = ArgumentSpecValidator(arguments.SPEC).validate(options)
    assert validated.error_messages == []
    return deploy_request.build(validated.validated_parameters, lambda entry: f"{entry['item']}\n".encode())


@pytest.fixture(name="root")
def fixture_root(tmp_path):
    (tmp_path / "node").mkdir()
    return tmp_path / "node"


def deploy(root, *files, check=False, staged=False, **options):
    request = request_of(files=[{**entry, "path": f"{root}/{entry['path']}"} for entry in files], **options)
    request.update(programs={}, record=str(root.parent / "records/role.json"), provided=False, staged=staged)
    call = deployment.Deployment(json.loads(json.dumps(request)), check)
    call.run()
    return call.result


def complete(root):
    drift.complete(root.parent / "records", "role", "inputs")


def reason(root, inputs="inputs"):
    return drift.find(root.parent / "records", {"role": inputs}, {}).get("role")


def tree(root):
    return {
        str(path.relative_to(root)): (
            path.lstat().st_mode,
            os.readlink(path) if path.is_symlink() else path.is_file() and path.read_bytes(),
        )
        for path in root.rglob("*")
    }


ROLE = [
    {"path": "etc/maps", "state": "directory", "mode": "0750", "only": ["*.db"]},
    {"path": "etc/maps/{item}", "template": "map.j2", "each": ["a", "b,c", "[ü] *"]},
    {"path": "etc/key", "content": "hush\n", "mode": "0600"},
    {"path": "etc/empty", "content": ""},
    {"path": "etc/link", "link": "nowhere"},
    {"path": "etc/old", "state": "absent"},
]


def damage(root, generator):
    path = (
        root / "etc" / generator.choice(["maps", "maps/a", "maps/[ü] *", "maps/stray", "key", "empty", "link", "old"])
    )
    how = generator.choice(["delete", "edit", "mode", "link"])
    path.parent.mkdir(exist_ok=True)
    if how == "mode" and path.exists():
        path.chmod(0o777)
    elif path.name == "maps":
        shutil.rmtree(path, ignore_errors=True)
    else:
        path.unlink(missing_ok=True)
        if how == "edit":
            path.write_text("huss\n")
        elif how == "link":
            path.symlink_to("elsewhere")


@pytest.mark.parametrize("seed", range(30))
def test_any_damage_is_found_predicted_and_repaired(root, seed):
    generator = random.Random(seed)
    deploy(root, *ROLE)
    complete(root)
    right = tree(root)
    for _ in range(generator.randrange(4)):
        damage(root, generator)
    damaged, everything = tree(root) != right, tree(root.parent)
    assert bool(reason(root)) == damaged
    predicted = deploy(root, *ROLE, check=True)
    assert tree(root.parent) == everything and bool(predicted["diff"]) == damaged
    assert deploy(root, *ROLE) == predicted and tree(root) == right
    assert "hush" not in json.dumps(predicted) + (root.parent / "records/role.json").read_text()
    assert deploy(root, *ROLE)["diff"] == []


def saved(root):
    return previous.read(root.parent / "records/role.previous")


@pytest.mark.parametrize("seed", range(30))
def test_a_staged_change_is_undone_whatever_was_there_before(root, seed):
    generator = random.Random(seed)
    deploy(root, *ROLE)
    for _ in range(generator.randrange(5)):
        damage(root, generator)
    before = tree(root)
    deploy(root, *ROLE, staged=True)
    changed = [{"path": "etc/key", "content": "psst\n", "mode": "0600"}, {"path": "etc/empty", "content": "visible\n"}]
    deploy(root, *changed, {"path": "etc/new", "state": "directory"}, {"path": "etc/new/a", "content": ""}, staged=True)
    difference = previous.difference(saved(root))
    assert "hush" not in difference and "psst" not in difference and "etc/key" in difference
    assert previous.restore(saved(root)) == [] and tree(root) == before


def test_a_rollback_shows_public_lines_and_keeps_what_a_daemon_has_written(root):
    deploy(root, {"path": "main.cf", "content": "a = 1\n"})
    spool = {"path": "spool", "content": "", "force": False}
    deploy(root, {"path": "main.cf", "content": "a = 2\n"}, spool, staged=True)
    (root / "spool").write_text("data")
    assert "-a = 1\n+a = 2" in previous.difference(saved(root))
    previous.restore(saved(root))
    assert {path.name: path.read_text() for path in root.iterdir()} == {"main.cf": "a = 1\n", "spool": "data"}


def test_a_run_that_is_not_staged_forgets_the_saved_files(root):
    deploy(root, {"path": "a", "content": "1"}, staged=True)
    assert saved(root).files
    deploy(root, {"path": "a", "content": "2"})
    assert not saved(root).files


def test_modes_do_not_depend_on_the_umask(root):
    umask = os.umask(0o077)
    try:
        deploy(root, {"path": "a/b/c", "content": "x"})
    finally:
        os.umask(umask)
    assert {name: mode & 0o777 for name, (mode, _) in tree(root).items()} == {"a": 0o755, "a/b": 0o755, "a/b/c": 0o644}


@pytest.mark.parametrize("mode, shown", [("0644", True), ("0640", False)])
def test_a_refused_file_leaves_the_old_one_and_no_secret(root, mode, shown):
    deploy(root, {"path": "a b", "content": "old", "mode": "0664", "validate": "grep old %s"})
    before = tree(root)
    with pytest.raises(DeployError, match="a b was not replaced") as error:
        deploy(root, {"path": "a b", "content": "hush", "mode": mode, "validate": "sh -c 'cat \"$0\"; false' %s"})
    assert tree(root) == before and ("hush" in str(error.value)) == shown


@pytest.mark.parametrize(
    "entry, message",
    [
        ({"path": "mail", "state": "absent"}, "directory with files"),
        ({"path": "mail", "content": "x", "purge": True}, "directory with files"),
        ({"path": "mail/1", "state": "directory"}, "found a file"),
        ({"path": "x", "content": "x", "owner": "no-such-user"}, "no no-such-user"),
        ({"path": "x", "content": "x", "mode": 644}, "in quotes"),
        ({"path": "x", "content": {"a": 1}}, "no text"),
        ({"path": "x", "content": "x", "validate": "true"}, "no %s"),
        ({"path": "x"}, "found no file"),
        ({"path": "{item}", "content": "x", "each": ["../x"]}, "expected an absolute one"),
        ({"path": "{item.name}", "content": "x", "each": [{}]}, "without name"),
        ({"path": "mail/{item}", "each": [""], "state": "absent", "purge": True}, "empty item"),
        ({"path": "/first", "content": "x"}, "two entries"),
    ],
)
def test_a_bad_entry_is_refused_before_any_change(root, entry, message):
    deploy(root, {"path": "mail/1", "content": "message"})
    before = tree(root)
    with pytest.raises(DeployError, match=message):
        deploy(root, {"path": "first", "content": "x"}, entry)
    assert tree(root) == before


def test_removal_keeps_data_needs_its_marker_and_deletes_that_last(root):
    entries = [
        {"path": "mail", "state": "directory"},
        {"path": "cache", "state": "directory", "purge": True},
        {"path": "key", "content": "x", "keep": True},
        {"path": "marker", "content": "x"},
    ]
    deploy(root, *entries, {"path": "{item}/1", "content": "x", "each": ["mail", "cache"]})
    assert deploy(root, *entries, state="absent", removes=f"{root}/other")["paths"] == []
    removed = deploy(root, *entries, state="absent", removes=f"{root}/marker")["paths"]
    assert removed == [f"{root}/cache", f"{root}/marker"] and tree(root).keys() == {"mail", "mail/1", "key"}


def test_purge_does_not_override_keep(root):
    with pytest.raises(DeployError, match="keep inside"):
        deploy(root, {"path": "a", "state": "directory", "purge": True}, {"path": "a/b", "keep": True}, state="absent")


def test_a_rejected_file_needs_no_restart_and_a_crash_loop_is_drift(root, monkeypatch):
    status = units.Status("loaded", "activating", "enabled", False, {"restart": 2.0**40})
    monkeypatch.setattr(units, "read", lambda names: dict.fromkeys(names, status))
    unit = [{"name": "a.service", "restart_on": [f"{root}/a"], "restart_handler": "Restart"}]
    with pytest.raises(DeployError, match="not replaced"):
        deploy(root, {"path": "a", "content": "bad", "validate": "false %s"}, units=unit)
    assert deploy(root, {"path": "a", "state": "absent"}, units=unit)["handlers"] == []
    complete(root)
    assert "keeps restarting" in reason(root)
    assert deploy(root, {"path": "a", "content": "good"}, units=unit)["handlers"] == ["Restart"]


@pytest.mark.parametrize(("phase", "expected"), [("start", True), ("start-post", True), ("auto-restart", False)])
def test_a_starting_unit_is_restarted_in_place_of_a_reload(root, monkeypatch, phase, expected):
    values = {"LoadState": "loaded", "ActiveState": "activating", "SubState": phase, "NeedDaemonReload": "no"}
    status = units.parse({**values, "ExecMainStartTimestamp": "Thu 2026-01-01 00:00:00.000000 UTC"}, "enabled")
    monkeypatch.setattr(units, "read", lambda names: dict.fromkeys(names, status))
    unit = {"name": "a.service", "reload_on": [f"{root}/a"], "restart_handler": "Restart", "reload_handler": "Reload"}
    assert deploy(root, {"path": "a", "content": "new"}, units=[unit])["handlers"] == ["Restart"] * expected


def test_prune_deletes_only_an_empty_parent(root):
    deploy(root, {"path": "{item}", "each": ["a/ours", "b/ours", "b/theirs"], "content": ""})
    deploy(root, {"path": "{item}/ours", "each": ["a", "b"], "state": "absent", "prune": True})
    assert tree(root).keys() == {"b", "b/theirs"}


def test_only_deletes_other_files_but_no_directory_and_no_target_of_a_link(root):
    deploy(root, {"path": "{item}", "each": ["maps/a.db", "maps/stray", "maps/below/file", "target"], "content": "x"})
    (root / "maps/link").symlink_to(root / "target")
    before = tree(root).keys()
    deploy(root, {"path": "maps", "state": "directory"})
    assert tree(root).keys() == before
    deploy(root, {"path": "maps", "state": "directory", "only": ["*.db"]})
    assert tree(root).keys() == before - {"maps/stray", "maps/link"}


def test_purge_refuses_a_directory_with_a_mount_point_in_it(root, monkeypatch):
    deploy(root, {"path": "cache/disk/1", "content": "message"})
    monkeypatch.setattr(os.path, "ismount", lambda path: str(path) == f"{root}/cache/disk")
    with pytest.raises(DeployError, match="found a mount point"):
        deploy(root, {"path": "cache", "state": "absent", "purge": True})
    assert (root / "cache/disk/1").exists()


def test_a_new_file_deletes_only_its_own_temporary_files(root):
    for name in (".[a].1.ha-mail-new", ".a.1.ha-mail-new", ".[a].1.swp"):
        (root / name).touch()
    deploy(root, {"path": "[a]", "content": "x"})
    assert tree(root).keys() == {"[a]", ".a.1.ha-mail-new", ".[a].1.swp"}


def test_force_false_keeps_the_content(root):
    (root / "spool").write_text("queued")
    deploy(root, {"path": "spool", "content": "", "force": False, "mode": "0600"})
    assert tree(root) == {"spool": (0o100600, b"queued")}


def test_a_role_is_skipped_only_after_a_complete_run_with_the_same_inputs(root):
    deploy(root, {"path": "a", "content": "site"})
    assert reason(root) == "no complete run is recorded"
    complete(root)
    deploy(root, {"path": "a", "content": "site"})
    assert reason(root) is None and reason(root, "other") == "its settings have changed"
    deploy(root, {"path": "a", "content": "the role alone, with other variables"})
    assert reason(root) == "no complete run is recorded"


@pytest.mark.parametrize("content", ["", "[]", '{"completed": "inputs"}'])
def test_a_damaged_record_applies_the_role(root, content):
    complete(root)
    (root.parent / "records/role.json").write_text(content)
    assert reason(root) == "no complete run is recorded"


def test_watched_paths_and_probes(root):
    deploy(root, watch=[f"{root}/*.key"], probes=[f"test ! -e {root}/expired"])
    (root / "node.key").write_text("made by a later task")
    complete(root)
    assert reason(root) is None
    (root / "expired").touch()
    assert "probe fails" in reason(root)
    (root / "node.key").chmod(0o666)
    assert reason(root) == f"{root}/*.key has changed"


def test_a_new_run_forgets_the_entries_but_not_the_restarts_that_are_due(tmp_path):
    record.write(tmp_path / "role.json", record.Record(packages=["a"], due={"restart a.service": 1}, completed="x"))
    drift.begin(tmp_path, "role")
    assert record.read(tmp_path / "role.json") == record.Record(due={"restart a.service": 1})


def test_the_reader_of_a_file_is_applied_with_its_writer_also_after_an_interrupted_run(root, monkeypatch):
    monkeypatch.setattr(
        units, "read", lambda names: dict.fromkeys(names, units.Status("loaded", "active", "enabled", False, {}))
    )
    records, inputs = root.parent / "records", {"role": "inputs", "reader": "inputs"}
    deploy(root, {"path": "a", "content": ""})
    unit = request_of(units=[{"name": "a.service", "reload_on": [f"{root}/a"]}])["units"][0]
    record.write(records / "reader.json", record.Record(units={"a.service": unit}, completed="inputs"))
    for _ in range(2):
        drift.begin(records, "role")
        assert drift.find(records, inputs, {})["reader"] == "a.service reads a file of role role"
    complete(root)
    assert drift.find(records, inputs, {"role": "forced"}) == {"role": "forced"}


@pytest.mark.parametrize(
    "modified, reload_result, expected",
    [(150, "success", []), (150, "exit-code", ["reload"]), (250, "success", ["reload"])],
)
def test_a_failed_reload_has_read_nothing(root, modified, reload_result, expected):
    (root / "a").touch()
    os.utime(root / "a", (modified, modified))
    values = {
        "LoadState": "loaded",
        "ActiveState": "active",
        "NeedDaemonReload": "no",
        "ReloadResult": reload_result,
        "ExecMainStartTimestamp": "Thu 1970-01-01 00:01:40.000000 UTC",
        "StateChangeTimestamp": "Thu 1970-01-01 00:03:20.000000 UTC",
    }
    [entry] = request_of(units=[{"name": "a.service", "reload_on": [f"{root}/*"]}])["units"]
    assert units.verbs(entry, units.parse(values, "enabled"), {}) == expected
