"""`-e name=5` and INI inventories give a number as text, which the argument specs accept and do not convert."""

import pathlib
import re

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
OPERATOR = r"(?:[<>]=?|[-+*/]|//)"


def unconverted_operand():
    names = "|".join(
        name
        for path in ROOT.glob("roles/*/meta/argument_specs.yml")
        for entry in yaml.safe_load(path.read_bytes())["argument_specs"].values()
        for name, option in (entry.get("options") or {}).items()
        if option.get("type") in ("int", "float")
    )
    return re.compile(rf"\b(?:{names})(?= {OPERATOR} )|(?<=\S) {OPERATOR} (?:{names})\b(?! \|)")


def test_roles_convert_a_number_before_they_calculate_with_it():
    pattern = unconverted_operand()
    assert pattern.search("{{ etcd_quota_mib * 1048576 }}")
    found = [
        f"{path.relative_to(ROOT)}: {line.strip()}"
        for part in ("defaults", "handlers", "tasks", "templates", "vars")
        for path in ROOT.glob(f"roles/*/{part}/**/*.*")
        if path.is_file()
        for line in path.read_text(encoding="utf-8").splitlines()
        if not line.lstrip().startswith("#") and pattern.search(line)
    ]
    assert not found, "add | int or | float:\n" + "\n".join(found)
