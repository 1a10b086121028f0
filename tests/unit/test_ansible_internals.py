"""Private APIs of ansible-core are used in one module only, which copes with untested versions."""

import ast
import re
import sys
from pathlib import Path

import pytest
import yaml
from ansible import release
from ansible.errors import AnsibleError
from ansible.inventory.manager import IGNORED
from packaging.specifiers import SpecifierSet

from ansible_collections.mail.ha.plugins.plugin_utils._startup import ansible_internals, installation

ROOT = Path(__file__).resolve().parents[2]
# What Ansible's base classes offer to every plugin, despite the underscore.
PLUGIN_API = {
    "_task",
    "_loader",
    "_templar",
    "_display",
    "_connection",
    "_connected",
    "_execute_module",
    "_find_needle",
    "_low_level_execute_command",
}
NOT_ANSIBLE = {
    "_asdict",
    "_replace",
    "_fields",
    "_exit",  # the standard library
    "_output_mode",
    "_send_command_str",
}  # Netmiko
PRIVATE_IMPORT = re.compile(r"ansible\.((.*\.)?_[a-z]|executor|inventory\.manager|vars|.*VaultSecretsContext)")


def private_uses(source):
    """Imports of Ansible's private or engine modules, and underscore attributes that the file does not define."""
    nodes = list(ast.walk(ast.parse(source)))
    functions = [node for node in nodes if isinstance(node, ast.FunctionDef)]
    own = {node.name for node in functions} | {node.id for node in nodes if isinstance(node, ast.Name)}
    own |= {
        node.attr
        for function in functions
        if function.name in ("__init__", "__post_init__", "run")
        for node in ast.walk(function)
        if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store)
    }
    found = []
    for node in nodes:
        if isinstance(node, ast.Import | ast.ImportFrom):
            prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            found += filter(PRIVATE_IMPORT.match, (prefix + alias.name for alias in node.names))
        elif isinstance(node, ast.Attribute) and re.match("_[a-z]", node.attr) and node.attr not in NOT_ANSIBLE:
            allowed = own | PLUGIN_API if ast.unparse(node.value) in ("self", "cls") else set()
            if node.attr not in allowed:
                found.append(ast.unparse(node))
    return found


def uses_by_file(root):
    paths = [*root.glob("plugins/**/*.py"), *root.glob("playbooks/*_plugins/*.py")]
    return {str(path.relative_to(root)): uses for path in paths if (uses := private_uses(path.read_bytes()))}


def test_only_one_module_uses_private_apis():
    uses = uses_by_file(ROOT)
    assert uses.pop("plugins/plugin_utils/_startup/ansible_internals.py")
    assert not uses, "use a public API, or move these into ansible_internals.py"


@pytest.mark.parametrize(
    "source",
    [
        "play._loader",
        "self._loader._vault",
        "self._play = play",
        "import ansible._internal",
        "def _task_start(self): super()._task_start()",
        "from ansible.module_utils import _internal",
        "from ansible.vars.hostvars import HostVars",
    ],
)
def test_each_kind_of_use_is_found(source):
    assert len(private_uses(source)) == 1


@pytest.mark.parametrize(
    ("version", "status"),
    [
        ("2.9.27", "refused"),
        ("2.18.9", "refused"),
        ("2.19.0", "tested"),
        ("2.20.10", "tested"),
        ("2.22.99", "tested"),
        ("2.23.0.dev0", "newer"),
        ("2.190.0", "newer"),
        ("3.0.0", "newer"),
    ],
)
def test_the_declared_versions_are_the_accepted_ones(monkeypatch, version, status):
    declared = SpecifierSet(yaml.safe_load((ROOT / "meta/runtime.yml").read_bytes())["requires_ansible"])
    monkeypatch.setattr(release, "__version__", version)
    assert declared.contains(version, prereleases=True) == (status != "refused")
    assert bool(ansible_internals.version_error()) == (status == "refused")
    assert bool(ansible_internals.version_warning()) == (status == "newer")
    assert ansible_internals.may_optimise() == (status == "tested")


def test_a_plugin_in_another_playbook_names_the_version(monkeypatch):
    monkeypatch.setattr(release, "__version__", "2.18.1")
    with pytest.raises(AnsibleError, match=r"Found ansible-core 2\.18\.1, expected 2\.19 or newer"):
        ansible_internals.vault_passwords()


def test_a_newer_version_may_lack_the_optional_apis(monkeypatch):
    warnings = []
    monkeypatch.setattr(ansible_internals.Display(), "warning", warnings.append)
    monkeypatch.setattr(release, "__version__", "2.99.0")
    monkeypatch.delattr("ansible.parsing.vault.VaultSecretsContext")
    for module in ("ansible._internal._datatag._tags", "ansible.executor.process.worker"):
        monkeypatch.setitem(sys.modules, module, None)
    assert ansible_internals.source_position("value") == (None, None)
    assert ansible_internals.find_socket(object()) is None
    assert ansible_internals.vault_passwords() == []
    assert ansible_internals.login_passwords() == (None, None)
    assert ["install a tested version" in warning for warning in warnings] == [True, True]


def test_the_ignored_inventory_files_are_those_of_ansible():
    for stem in ("", "hosts", "secrets", "my-secrets", "files", "group_vars", "host_vars", "vars_plugins", "büro"):
        for name in (stem + suffix for suffix in ("", ".yml", ".ini", ".md", ".MD", ".CSV", "~", ".orig", ".md.yml")):
            assert ansible_internals.is_ignored(name) == bool(IGNORED.search(name.encode())), name


@pytest.mark.parametrize(
    ("playbook", "name"),
    [
        ("mail.ha.check_health", "check-health"),
        ("mail.ha.check_health.yml", "check-health"),
        ("mail.ha.site", "site"),
        ("/a/check_health.yml", "check-health"),
        ("check-health.yml", "check-health"),
        ("check_mine.yml", "check_mine"),
    ],
)
def test_playbook_names(playbook, name):
    assert installation.playbook_name(playbook) == name
