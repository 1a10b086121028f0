"""What a part was tested with: one checksum over all files that matter to it, so that any checkout can tell whether it is still green."""

from __future__ import annotations

import fnmatch
import functools
import hashlib
import json
import os
import pathlib
import re
import subprocess

from .parts import Part, Suite

# What says that parts are green changes nothing for any of them.
RECORD = "tests/record.json"
RECORD_TEMPORARY = "tests/record.json.new"


def files(root: pathlib.Path) -> dict[str, str]:
    """``{path: checksum}`` of all files as they are now, without those that git ignores."""
    listed = subprocess.run(
        ["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z"],
        cwd=root,
        check=True,
        capture_output=True,
        text=True,
    )
    found = {}
    for name in set(filter(None, listed.stdout.split("\0"))) - {RECORD, RECORD_TEMPORARY}:
        path = root / name
        if path.is_symlink():
            content = os.readlink(path).encode()
        elif path.is_file():
            content = path.read_bytes()
        else:
            continue  # deleted, and not yet told to git
        found[name] = hashlib.sha256(bytes([os.access(path, os.X_OK)]) + content).hexdigest()
    return found


@functools.cache
def _expression(patterns: tuple[str, ...]) -> re.Pattern[str]:
    return re.compile("|".join(map(fnmatch.translate, patterns)) or "(?!)")


def matches(name: str, patterns: tuple[str, ...]) -> bool:
    """Whether a path fits one of the patterns; ``*`` stands for slashes too."""
    return _expression(patterns).match(name) is not None


@functools.cache
def _matching(names: tuple[str, ...], patterns: tuple[str, ...]) -> frozenset[str]:
    return frozenset(filter(_expression(patterns).match, names))


def unassigned(suite: Suite, names: list[str]) -> list[str]:
    """Files that tests/parts.yml does not mention."""
    covered = tuple(sorted({pattern for part in suite.parts for pattern in part.covers}))
    known = covered + suite.documentation + suite.without_tests + suite.common
    return sorted(set(names) - _matching(tuple(names), known) - {RECORD})


def relevant(suite: Suite, part: Part, names: list[str]) -> list[str]:
    """The files that a part depends on: its own, the common ones and, to be safe, those that are not assigned yet."""
    matching = functools.partial(_matching, tuple(names))
    covered = (matching(suite.common) | matching(part.covers)) - matching(suite.documentation)
    return sorted(covered.union(matching(part.reads), unassigned(suite, names)))


def fingerprint(suite: Suite, part: Part, now: dict[str, str]) -> str:
    """One checksum over a part's command, its environment and the files that it depends on."""
    environment = {**suite.environment, **(suite.labs[part.lab].environment if part.lab else {})}
    whole = hashlib.sha256(json.dumps([part.run, environment], sort_keys=True).encode())
    for name in relevant(suite, part, list(now)):
        whole.update(f"{name}\0{now[name]}\n".encode())
    return whole.hexdigest()[:16]


def git(root: pathlib.Path, *arguments: str) -> str | None:
    """The output of a git command; None if it failed."""
    done = subprocess.run(["git", *arguments], cwd=root, check=False, capture_output=True, text=True)
    return None if done.returncode else done.stdout.strip()


def since(root: pathlib.Path, commit: str) -> list[str] | None:
    """Files that differ from a commit; None if this repository lacks it."""
    changed = git(root, "diff", "--name-only", "--no-renames", "-z", "--end-of-options", commit, "--")
    if changed is None:
        return None
    untracked = git(root, "ls-files", "--others", "--exclude-standard", "-z") or ""
    return sorted(set(f"{changed}\0{untracked}".split("\0")) - {"", RECORD, RECORD_TEMPORARY})


def unpushed(root: pathlib.Path) -> list[str]:
    """Files that differ from the upstream branch; none if there is no such branch."""
    base = git(root, "merge-base", "HEAD", "@{upstream}")
    return (since(root, base) or []) if base else []
