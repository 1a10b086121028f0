"""The public interface of a checkout, read from its files, and what a later checkout has lost of it.

An interface is ``{description of an item: its specification}``. Specifications have the keys of Ansible's argument
specs (type, required, choices, options); an item that is only a name has an empty one.
"""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(sys.executable).parent
# Sites may run these commits. Add each release.
SUPPORTED_COMMITS = ("c9baed2", "9194cbd", "53e58ff")
PLUGIN_TYPES = ("module", "filter", "test", "lookup", "callback", "connection", "inventory")


def export(commit, directory):
    """Write the files of a commit into a directory. Without the commit it fails: a skip would hide every break."""
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=False)
    assert archive.returncode == 0, (
        f"Found no commit {commit} in {ROOT} ({archive.stderr.decode().strip()}), expected the whole history. "
        "Run `git fetch --unshallow`, or use a full clone."
    )
    subprocess.run(["tar", "-x", "-C", directory], input=archive.stdout, check=True)
    return directory


def load(path):
    return yaml.safe_load(path.read_text(encoding="utf-8")) or {}


def tags_in(node):
    if isinstance(node, list):
        for child in node:
            yield from tags_in(child)
    elif isinstance(node, dict):
        tags = node.get("tags", [])
        # Ansible's own tag `always`, written out or computed, selects nothing that a run would otherwise leave out.
        yield from (
            tag for tag in ([tags] if isinstance(tags, str) else tags) if not re.search(r"^always$|'always'", tag)
        )
        yield from tags_in(list(node.values()))


def playbooks(root):
    for path in root.glob("playbooks/[!_]*.yml"):
        yield f"playbook {path.name}", {}
        for tag in tags_in(load(path)):
            yield f"tag {tag} of {path.name}", {}
    for path in root.glob("playbooks/group_vars/**/*.yml"):
        for name in load(path):
            if not name.startswith("__"):
                yield f"playbook variable {name}", {}


def make_targets(root):
    for target in re.findall(r"^([a-z][a-z-]*):", (root / "Makefile").read_text(encoding="utf-8"), re.MULTILINE):
        yield f"make target {target}", {}


def roles(root):
    """The variables of an inventory are among these: role validate_inventory specifies them."""
    for path in root.glob("roles/*/meta/argument_specs.yml"):
        role = path.parents[1]
        for entry, spec in load(path)["argument_specs"].items():
            yield f"role {role.name} ({entry})", {"options": spec.get("options") or {}}
        for tag in tags_in([load(tasks) for tasks in role.glob("tasks/*.yml")]):
            yield f"tag {tag} of role {role.name}", {}


def plugins(root):
    """As ansible-doc lists them, so a filter counts only if it can be loaded."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(root / "collections"), "PYTHONPATH": ""}
    dump = subprocess.run(
        [PROGRAMS / "ansible-doc", "--metadata-dump", "mail.ha"],
        cwd=root,
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert dump.returncode == 0, dump.stderr
    found = json.loads(dump.stdout)["all"]
    for kind in PLUGIN_TYPES:
        for name, plugin in found[kind].items():
            yield f"{kind} {name}", {"options": plugin["doc"].get("options") or {}}
            yield f"result of {kind} {name}", {"contains": plugin.get("return") or {}}


def read(root):
    return {name: spec for reader in (playbooks, make_targets, roles, plugins) for name, spec in reader(root)}


def members(spec):
    return spec.get("options") or spec.get("suboptions") or spec.get("contains") or {}


def breaks(old, new, place=""):
    """One sentence for each use of the interface `old` that `new` does not accept."""
    for name, before in old.items():
        item, after = place + name, new.get(name)
        if after is None:
            yield f"{item} is gone"
            continue
        for key in ("type", "elements"):
            if key in before and after.get(key) not in (before[key], "raw"):
                yield f"{item}: {key} was {before[key]}, and is {after.get(key)}"
        for key in ("choices", "aliases"):
            if key == "aliases" or key in after:
                yield from (
                    f"{item} no longer has {value} among its {key}"
                    for value in before.get(key, [])
                    if value not in after.get(key, [])
                )
        for member, spec in members(after).items():
            if spec.get("required") and not members(before).get(member, {}).get("required"):
                yield f"{item}: {member} is newly required"
        yield from breaks(members(before), members(after), f"{item}: ")
