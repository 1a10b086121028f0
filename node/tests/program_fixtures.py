"""Fixtures that load and run programs. tests/unit uses them too, for the shell scripts of the roles."""

import importlib.machinery
import importlib.util
import os
import pathlib
import re
import subprocess
import sys
import unittest.mock

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
ENTRY_IMPORT = re.compile(r"^from (ha_mail\.[\w.]+) import .*\n", re.MULTILINE)


def module_of(path):
    """The file with the code of a program: the module that its entry point imports, or else the file itself."""
    imported = ENTRY_IMPORT.findall((ROOT / path).read_text(encoding="utf-8")) if "node/bin/" in str(path) else []
    return ROOT / "node" / f"{imported[-1].replace('.', '/')}.py" if imported else ROOT / path


def source_of(path):
    """A program as one text, for tests that change its paths and then run it."""
    text = (ROOT / path).read_text(encoding="utf-8")
    if module_of(path) == ROOT / path:
        return text
    shebang, _, entry = text.partition("\n")
    return f"{shebang}\n{module_of(path).read_text(encoding='utf-8')}\n{ENTRY_IMPORT.sub('', entry)}"


@pytest.fixture(autouse=True)
def fixture_environment():
    """Programs that a test runs in its own process set PATH and more for theirs; the next test finds all as it was."""
    with unittest.mock.patch.dict(os.environ):
        yield


@pytest.fixture(name="load", scope="session")
def fixture_load():
    """A function that gives a fresh copy of a module, or of a program's module, by its path in the repository."""

    def load(path):
        sys.dont_write_bytecode = True  # nothing of it among the files of roles
        name = pathlib.Path(path).stem.replace("-", "_")
        loader = importlib.machinery.SourceFileLoader(name, str(module_of(path)))
        module = importlib.util.module_from_spec(importlib.util.spec_from_loader(name, loader))
        loader.exec_module(module)
        return module

    return load


class StandIns:
    """Programs that a test puts before the real ones; they note down what they are asked."""

    def __init__(self, folder):
        self.folder, self.notes = folder, folder / "asked"
        self.path = f"{folder}:/usr/sbin:/usr/bin:/sbin:/bin"

    def put(self, name, script="true"):
        """One that does what a script of the shell does."""
        (self.folder / name).write_text(f'#!/bin/sh\necho "{name} $*" >>{self.notes}\n{script}\n', encoding="utf-8")
        (self.folder / name).chmod(0o755)

    def asked(self):
        """What was asked since this was called last."""
        lines = self.notes.read_text(encoding="utf-8").splitlines() if self.notes.exists() else []
        self.notes.unlink(missing_ok=True)
        return lines

    def program(self, path, *changes):
        """A program of the repository, with changes (old, new) for what it finds on a node only; its path."""
        text = source_of(path)
        for old, new in changes:
            assert old in text, old
            text = text.replace(old, str(new))
        place = self.folder / f"program-{pathlib.Path(path).name}"
        place.write_text(text, encoding="utf-8")
        place.chmod(0o755)
        return place

    def run(self, program, *words, seconds=60):
        """Exit code and everything that a program says."""
        done = subprocess.run(
            [program, *words],
            env=os.environ | {"PATH": self.path},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=seconds,
            check=False,
        )
        return done.returncode, done.stdout


@pytest.fixture(name="stand_ins")
def fixture_stand_ins(tmp_path):
    """Programs beside the one that is tested."""
    (tmp_path / "bin").mkdir()
    return StandIns(tmp_path / "bin")
