"""Which modules count as the code of a node program."""

import ast
import functools
import importlib.util
import pathlib
import random

import pytest

from ansible_collections.mail.ha.plugins.module_utils._node_programs import project

ROOT = pathlib.Path(__file__).resolve().parents[2]
CHECKS = f"{project.COLLECTION}plugins/module_utils/_health/checks/"
HEALTH = "ha_mail/monitoring/health/"
# Files that import by computed name, with the packages that count for them.
DYNAMIC = {f"{CHECKS}__init__.py": (CHECKS,), f"{HEALTH}checks.py": (CHECKS, HEALTH)}
STATEMENTS = {
    "import os, ha_mail.a as x, ha_mail.b": "a b",
    "from ha_mail.a import b": "a",
    "from ha_mail import (  # (why)\n    a as x,  # :)\n    b,\n)": "a b",
    "from ha_mail \\\n    import a, \\\r\n    b": "a b",
    "def lazy():\n\tfrom ha_mail import a  # not b": "a",
    "if True: import os; from ha_mail import(b)": "b",
    "# from here import (\nfrom ha_mail import a": "a",
    "from . import sibling": "own/sibling",
    "from .sibling import VALUE": "own/sibling",
    "from ..sub.c import VALUE": "sub/__init__ sub/c",
    "import ha_mail.sub": "sub/__init__",
    "from ha_mail.sub import *": "sub/__init__ sub/c",
    "# caf\xe9": "",
}


def imported_by(source):
    always = {"__init__", "own/__init__", "own/main"}
    files = {f"ha_mail/{name}.py": b"" for name in (*always, "a", "b", "own/sibling", "sub/__init__", "sub/c")}
    files |= {"bin/tool": b"import ha_mail.own.main", "ha_mail/own/main.py": source.encode("latin-1")}
    found = {name.removeprefix("ha_mail/").removesuffix(".py") for name in project.code_of("tool", files)}
    return found ^ {"bin/tool", *always}


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        *STATEMENTS.items(),
        ("__import__('ha_mail.a')", "a own/sibling"),
        ("import importlib\nGauges('ha_mail')", "own/sibling"),
        ("importlib.import_module('..b', __package__)", "b own/sibling"),
        ("importlib.import_module(f'ha_mail.sub.{name}')", "sub/__init__ sub/c own/sibling"),
        ("from ha_mail import sub\npkgutil.iter_modules(sub.__path__)", "sub/__init__ sub/c own/sibling"),
    ],
)
def test_forms_of_import(source, expected):
    assert imported_by(source) == set(expected.split())


def test_statements_do_not_hide_each_other():
    generator = random.Random(1)
    for _ in range(200):
        chosen = generator.sample(list(STATEMENTS), 3)
        assert imported_by("\n".join(chosen)) == {name for one in chosen for name in STATEMENTS[one].split()}, chosen


def test_every_program_has_the_modules_that_its_syntax_trees_name():
    on_disk = {str(path.relative_to(ROOT / "node")): path for path in ROOT.glob("node/ha_mail*/**/*.py")}
    # plugins/__init__.py is only for the control node.
    on_disk |= {project.COLLECTION + str(path.relative_to(ROOT)): path for path in ROOT.glob("plugins/*/**/*.py")}

    @functools.cache
    def parsed_imports(name):
        modules = set()
        for node in ast.walk(ast.parse(on_disk.get(name, ROOT / "node" / name).read_bytes())):
            if isinstance(node, ast.Import):
                modules.update(alias.name for alias in node.names)
            elif isinstance(node, ast.ImportFrom):
                package = ".".join(name.split("/")[:-1])
                base = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
                modules.update(f"{base}.{alias.name}" for alias in node.names)
        paths = [pathlib.PurePosixPath(*module.split(".")) for module in modules]
        named = {f"{part}{end}" for path in paths for part in (path, *path.parents) for end in (".py", "/__init__.py")}
        return {other for other in on_disk if other in named or other.startswith(DYNAMIC.get(name, ()))}

    files = project.read(ROOT / "node")
    programs = [name for name in files if name.startswith("bin/")]
    assert "bin/replicator" in programs
    for program in programs:
        expected = {program}
        while added := set().union(*map(parsed_imports, expected)) - expected:
            expected |= added
        assert set(project.code_of(program.removeprefix("bin/"), files)) == expected, program
