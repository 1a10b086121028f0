"""Which packages may depend on which."""

import pathlib

import pytest

from ansible_collections.mail.ha.plugins.module_utils._node_programs import imports

NODE = pathlib.Path(__file__).resolve().parents[1]
FILES = {str(path.relative_to(NODE)) for path in NODE.glob("ha_mail/**/*.py")}


@pytest.mark.parametrize(
    ("package", "forbidden"),
    [("transfer", ["backup", "archive", "importer"]), ("archive", ["backup"]), ("importer", ["backup"])],
)
def test_a_package_does_not_import(package, forbidden):
    own = [name for name in FILES if name.startswith(f"ha_mail/{package}/")]
    found = [
        f"{name} imports {imported}"
        for name in own
        for imported in imports.direct(name, (NODE / name).read_bytes(), FILES)
        if imported.split("/")[1] in forbidden
    ]
    assert own and not found
