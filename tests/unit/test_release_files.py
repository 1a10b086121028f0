"""The allow-list, the declared dependencies, and the templates of a new site."""

import configparser
import fnmatch
import random
import re
import runpy
from pathlib import Path

import pytest
import yaml
from packaging.requirements import Requirement

from ansible_collections.mail.ha.plugins.plugin_utils._new_site import files, inventory, repository
from ansible_collections.mail.ha.plugins.plugin_utils._new_site.values import InputError

ROOT = Path(__file__).resolve().parents[2]
GALAXY = yaml.safe_load((ROOT / "galaxy.yml").read_text())
ALLOW_LIST = runpy.run_path(str(ROOT / "tools/allow-list"))


def test_galaxy_yml_has_the_current_allow_list():
    assert GALAXY["build_ignore"] == ALLOW_LIST["patterns"](), "run tools/allow-list"


def test_the_patterns_match_exactly_what_is_not_allowed():
    generator = random.Random(1)
    for _ in range(50):
        names = ["".join(generator.choices("az.-_", k=generator.randint(1, 3))) for _ in range(60)]
        allowed = names[:6]
        patterns = list(ALLOW_LIST["all_except"](allowed))
        for name in names:
            for path in (name, f"{name}/a"):
                assert any(fnmatch.fnmatch(path, pattern) for pattern in patterns) == (name not in allowed)


def test_the_collections_in_use_are_declared():
    text = "".join(path.read_text() for folder in ("roles", "playbooks") for path in (ROOT / folder).rglob("*.yml"))
    used = set(re.findall(r"\b((?:ansible|community)\.\w+)\.\w+", text)) - {"ansible.builtin", "ansible.legacy"}
    assert used and used <= set(GALAXY["dependencies"])
    listed = yaml.safe_load((ROOT / "collections/requirements.yml").read_text())["collections"]
    assert {entry["name"]: entry["version"] for entry in listed if entry["name"] != "awx.awx"} == GALAXY["dependencies"]


def test_the_declared_python_packages_admit_the_tested_versions():
    tested = dict(re.findall(r"(?m)^(\S+)==(\S+)", (ROOT / "requirements.txt").read_text()))
    declared = [Requirement(line) for line in re.findall(r"(?m)^\w.*", (ROOT / "meta/requirements.txt").read_text())]
    assert declared and [package for package in declared if tested[package.name] not in package.specifier] == []


@pytest.mark.parametrize("layout", ["three", "small", "hoster"])
def test_the_example_inventories_equal_the_templates(layout):
    for name in inventory.FILES:
        assert (ROOT / "inventories" / layout / name).read_text() == inventory.read_template(layout, name), name


def test_a_site_gets_the_ansible_settings_of_the_checkout():
    def settings(text):
        parser = configparser.RawConfigParser()
        parser.read_string(text)
        return {
            (section, key): value
            for section in parser
            for key, value in parser[section].items()
            if key not in ("inventory", "roles_path", "collections_path", "vars_plugins")
        }

    assert settings(inventory.read_template("three", "ansible.cfg")) == settings((ROOT / "ansible.cfg").read_text())


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("", ["mail-ha-1.2.3.tar.gz", "file", "1.2.3"]),
        ("https://ha.test/a.tar.gz", ["https://ha.test/a.tar.gz", "url", "1.2.3"]),
        ("git+ssh://git@ha.test:22/a.git,0123456", ["git+ssh://git@ha.test:22/a.git", "git", "0123456"]),
        ("git@ha.test:a.git,v1", ["git@ha.test:a.git", "git", "v1"]),
    ],
)
def test_the_source_is_pinned(source, expected):
    assert list(repository.requirement(source, "1.2.3").values()) == expected


@pytest.mark.parametrize("source", ["mail.ha", "git+https://ha.test/a.git", "git+https://TOKEN@ha.test/a.git,v1"])
def test_a_source_without_a_version_or_with_credentials_is_refused(source):
    with pytest.raises(InputError) as refusal:
        repository.requirement(source, "1.2.3")
    assert "TOKEN" not in str(refusal.value)


def test_a_file_that_appears_during_the_questions_is_kept(tmp_path):
    (tmp_path / "b").write_text("mine")
    with pytest.raises(InputError, match="found b in"):
        files.write(tmp_path, {"a": "new", "b": "new"})
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"b": "mine"}
