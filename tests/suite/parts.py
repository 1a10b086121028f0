"""The parts of the test suite, as tests/parts.yml describes them."""

from __future__ import annotations

import dataclasses
import pathlib
from typing import Any

import yaml

from .imports import Imports

ROOT = pathlib.Path(__file__).resolve().parents[2]
FILE = "tests/parts.yml"
MAIN_LAB = "cluster"


class BadParts(Exception):
    """tests/parts.yml, or what was asked for, makes no sense; the text says what was found and expected."""


@dataclasses.dataclass(frozen=True)
class Part:
    """One verdict of its own. See the top of tests/parts.yml for the meaning of the fields."""

    name: str
    run: str
    covers: tuple[str, ...]
    reads: tuple[str, ...] = ()
    lab: str = ""
    core: bool = False
    formerly: str = ""
    together: tuple[str, ...] = ()
    bare: bool = False
    makes: bool = False
    alters: bool = False
    removes: bool = False


@dataclasses.dataclass(frozen=True)
class Lab:
    """A lab that parts share: what its commands find in their environment, and what makes it."""

    name: str
    environment: dict[str, str]
    make: str
    small: bool = False
    snapshots: bool = False
    borrowed: bool = False  # the user's own, from `make lab`: never removed


@dataclasses.dataclass(frozen=True)
class Suite:
    """All that tests/parts.yml says."""

    parts: tuple[Part, ...]
    labs: dict[str, Lab]
    documentation: tuple[str, ...]
    without_tests: tuple[str, ...]
    common: tuple[str, ...]
    deployed: tuple[str, ...]
    environment: dict[str, str]

    def named(self, names: list[str]) -> list[Part]:
        """The parts of these names, in the suite's order; a name may be that of a lab, which means all parts on it."""
        renamed = {part.formerly: part.name for part in self.parts if part.formerly}
        names = [renamed.get(name, name) for name in names]
        known = {part.name for part in self.parts}
        unknown = [name for name in names if name not in known and name not in self.labs]
        if unknown:
            raise BadParts(
                f"There is no part {', '.join(unknown)}; expected some of: {', '.join(part.name for part in self.parts)}."
            )
        return [part for part in self.parts if part.name in names or part.lab in names]

    def group(self, part: Part) -> list[Part]:
        """A part and those that have to run together with it, in the suite's order."""
        return [other for other in self.parts if other.name in (part.name, *part.together)]


def load(text: str, roles: list[str]) -> Suite:
    """Read the parts.

    :param text: content of tests/parts.yml
    :param roles: names of all roles; each is an area of its own, with its files
    """
    try:
        data: dict[str, Any] = yaml.safe_load(text)
    except yaml.YAMLError as error:
        raise BadParts(f"{FILE}: {' '.join(str(error).split())}") from error
    areas: dict[str, list[str]] = {
        role: [f"roles/{role}/*", f"molecule/{role}/*", f"playbooks/group_vars/all/wiring/{role}.yml"] for role in roles
    }
    areas["roles"] = [pattern for role in roles for pattern in areas[role]]
    for name, patterns in data["areas"].items():
        areas.setdefault(name, []).extend(patterns)
    labs = {
        name: Lab(name, lab["environment"], lab["make"], lab.get("small", False), lab.get("snapshots", False))
        for name, lab in data["labs"].items()
    }
    parts = []
    for name, entry in data["parts"].items():
        unknown = set(entry) - {field.name for field in dataclasses.fields(Part)}
        if unknown:
            raise BadParts(f"{FILE}: part {name} has {', '.join(sorted(unknown))}, which is no field of a part.")
        if entry.get("lab", "") not in {"", *labs}:
            raise BadParts(f"{FILE}: part {name} wants the lab {entry['lab']}, expected one of {', '.join(labs)}.")
        covers: list[str] = []
        for word in entry["covers"]:
            if word in areas:
                covers += areas[word]
            elif "/" in word or "*" in word or "." in word:
                covers.append(word)
            else:
                raise BadParts(f"{FILE}: part {name} covers {word}, which is no role, no area and no path.")
        if strangers := set(entry.get("together", ())) - set(data["parts"]):
            raise BadParts(f"{FILE}: part {name} runs together with {', '.join(sorted(strangers))}, which is no part.")
        lists = {field: tuple(entry.get(field, ())) for field in ("reads", "together")}
        parts.append(Part(**{**entry, "name": name, "covers": tuple(covers), **lists}))
    patterns = {key: tuple(data[key]) for key in ("documentation", "without_tests", "common", "deployed")}
    return Suite(tuple(parts), labs, environment=data["environment"], **patterns)


def read() -> Suite:
    """The parts of this checkout."""
    suite = load(
        (ROOT / FILE).read_text(encoding="utf-8"),
        sorted(path.name for path in (ROOT / "roles").iterdir() if path.is_dir()),
    )
    imports = Imports(ROOT)
    parts = (
        dataclasses.replace(part, covers=part.covers + imports.used_by(part.run, part.covers)) for part in suite.parts
    )
    return dataclasses.replace(suite, parts=tuple(parts))
