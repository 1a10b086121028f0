"""The modules of the replicator form layers."""

import ast
import graphlib
import pathlib

from ha_mail.store import replicator


def test_no_module_imports_one_that_imports_it_even_for_annotations():
    imports = {}
    for path in pathlib.Path(replicator.__file__).parent.glob("*.py"):
        names = [
            f"{node.module}.{alias.name}"
            for node in ast.walk(ast.parse(path.read_text()))
            if isinstance(node, ast.ImportFrom)
            for alias in node.names
        ]
        imports[path.stem] = {name.split(".")[3] for name in names if name.startswith(f"{replicator.__name__}.")}
    graphlib.TopologicalSorter(imports).prepare()
    assert [name for name, imported in imports.items() if "service" in imported] == ["cli"]
