"""The files of a rotation, and what it waits for in DNS. tests/e2e/test_rotate_secrets.py has the nodes."""

import contextlib
import itertools
import os
import random
import re

import pytest
import yaml

from ansible_collections.mail.ha.plugins.module_utils._dns import key_records
from ansible_collections.mail.ha.plugins.module_utils._dns.records import Record
from ansible_collections.mail.ha.plugins.module_utils._dns.resolver import Answer
from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from ansible_collections.mail.ha.plugins.plugin_utils._operations import secret_verdict
from ansible_collections.mail.ha.plugins.plugin_utils._operations.secret_rotation import Rotation, Site
from ansible_collections.mail.ha.plugins.plugin_utils._operations.secrets_table import BY_NAME, SECRETS
from tests.support import ROOT


class Killed(BaseException):
    pass


@pytest.fixture
def site(tmp_path, monkeypatch):
    counter = itertools.count()
    for name in ("new_rsa_key", "new_private_key"):
        monkeypatch.setattr(secret_files, name, lambda: f"key-{next(counter)}")
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)
    made = Site(tmp_path, tmp_path / "ca", ["dkim1", "dkim2"], 1, 1, "", False)
    for path in (path for secret in SECRETS for path in made.files(secret)):
        secret_files.store(str(path), f"old-{path.name}")
    return made


def contents(site):
    paths = (path for path in site.directory.rglob("[!.]*") if path.is_file())
    return {str(path.relative_to(site.directory)): path.read_text().strip() for path in paths}


def accepted(files, name):
    """What a node with these files accepts. It presents the first."""
    if name == "srs":
        return [files[f"srs/{number}"] for number in (1, 2, 0)]
    if name == "service_key":
        return [files[f"acme/service-{number}.key"] for number in (1, 2)]
    path = "ca/ca.crt" if name == "ca" else name
    return [files[each] for each in (path, f"{path}.next", f"{path}.previous") if each in files]


@pytest.mark.parametrize("seed", range(25))
def test_a_rotation_ends_with_new_secrets_wherever_it_is_killed(site, seed, monkeypatch):
    draw, replace, original = random.Random(seed), os.replace, contents(site)

    def replace_or_die(*arguments):
        if draw.random() < 0.03:
            raise Killed
        replace(*arguments)

    monkeypatch.setattr(os, "replace", replace_or_die)
    applied, is_done = original, False
    while not is_done:
        with contextlib.suppress(Killed):
            rotation = Rotation(site)
            rotation.save()
            rotation.add(BY_NAME, 0)
            if rotation.phases.get("ca") == "prepared":
                secret_files.store(str(site.authority / "ca.crt.next"), "new-certificate")
            # Nodes of two successive phases run side by side.
            files = contents(site)
            for name in ("ca", "directory_reader", "valkey_admin", "srs"):
                assert accepted(files, name)[0] in accepted(applied, name)
                assert accepted(applied, name)[0] in accepted(files, name)
            assert accepted(files, "service_key")[0] in accepted(applied, "service_key")
            applied = files
            rotation.clear_holds()
            for name in rotation.phases:
                if draw.random() < 0.3:
                    rotation.hold(name, "DNS")
            rotation.advance(0)
            rotation.finish()
            is_done = not rotation.phases
    files = contents(site)
    assert files.pop("backup_archive.until-19700101T000000Z") == "old-backup_archive"
    assert re.fullmatch(r"ssh-ed25519 \S+", files.pop("archive_former_keys"))
    assert files.keys() == original.keys() and not set(files.values()) & set(original.values())


def test_a_repeated_command_replaces_nothing_twice_unless_it_is_told_to(site):
    rotation = Rotation(site)
    rotation.add(["monitoring", "srs"], 0)
    rotation.advance(0)
    rotation.delay("srs", "Bounces.", 100, 0)
    rotation.advance(0)
    rotation.add(["monitoring"], 1)
    assert rotation.phases == {"srs": "prepared"} and "Bounces. Wait until" in rotation.report()[1]
    rotation.add(["monitoring"], 1, again=True)
    rotation.clear_holds()
    rotation.delay("srs", "Bounces.", 100, 101)
    rotation.advance(101)
    assert rotation.phases == {"monitoring": "switched", "srs": "switched"}


def test_a_secret_that_is_under_way_is_replaced_twice_if_someone_else_has_left(site):
    rotation = Rotation(site)
    rotation.add(["archive"], 0)
    rotation.advance(0)
    known = set(contents(site).values())
    rotation.add(["archive"], 0, again=True)
    while rotation.advance(0):
        pass
    assert not rotation.phases and contents(site)["archive"] not in known
    assert contents(site)["archive_former_keys"].count("ssh-ed25519") == 2


def test_the_table_has_every_secret_that_the_wiring_generates():
    wiring = "".join(path.read_text() for path in (ROOT / "playbooks/group_vars/all/wiring").glob("*.yml"))
    generated = set(re.findall(r"mail_secrets_dir ~ '/([a-z_]+(?:/account.key|/service-)?)", wiring))
    assert generated - {"rotation", "archive_former_keys"} == {s.path.removesuffix("*.key") for s in SECRETS} - {"ca"}
    settable = yaml.safe_load((ROOT / "playbooks/group_vars/all/settable.yml").read_text())["__settable"]
    own = {name for name in settable if re.search("_(password|secrets?|keys?)$", name)}
    assert own == {secret.variable for secret in SECRETS} - {""}


def test_the_guard_excuses_only_what_a_rotation_has_changed():
    states = {"dkim/a": "different", "srs/1": "missing", "prober": "different", "ca/ca.key": "different"}
    phases = {"dkim": "prepared", "srs": "prepared", "prober": "planned", "ca": "switched"}
    assert secret_verdict.with_rotation(states, phases) == {**states, "dkim/a": "replaced"}


@pytest.mark.parametrize(
    ("phase", "first", "second", "expected"),
    [
        ("planned", "A", None, []),
        ("planned", None, "B", ["a"]),
        ("prepared", None, None, []),
        ("prepared", "A", None, ["b"]),
        ("prepared", "A", "old", ["b"]),
        ("prepared", "A", "B", []),
        ("switched", "old", "B", ["a"]),
        ("switched", "", "B", []),
        ("switched", "A", "B", []),
    ],
)
def test_dkim_waits_until_a_new_key_is_published_and_no_old_one(phase, first, second, expected):
    records = [Record("dkim", f"{name}._domainkey.x", "TXT", f"v=DKIM1; k=rsa; p={name.upper()}") for name in "ab"]

    def lookup(name, _type):
        key = {"a": first, "b": second}[name[0]]
        return Answer(() if key is None else (f"v=DKIM1; p= {key}",))

    assert [name[0] for name in key_records.outdated_dkim(records, lookup, "a", phase)] == expected


@pytest.mark.parametrize(
    ("phase", "published", "waits"),
    [
        ("prepared", "", False),
        ("prepared", "a", True),
        ("prepared", "abc", False),
        ("switched", "abc", True),
        ("switched", "ab", False),
    ],
)
def test_tlsa_waits_for_the_new_records_and_then_for_the_removal_of_the_old(phase, published, waits):
    records = [Record("tlsa", "x", "TLSA", f"3 1 1 {digest}") for digest in "ab"]
    answer = Answer(tuple(f"3 1 1 {digest}" for digest in published), ttl=300)
    assert key_records.outdated_tlsa(records, lambda *_: answer, phase) == (["x"] * waits, 300)
