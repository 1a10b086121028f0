"""Build and run spin's verifier for a model that takes its settings from the environment."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path
from typing import NamedTuple


class Model(NamedTuple):
    """A Promela file, and the limits of its searches."""

    path: Path
    depth: int
    memory_megabytes: int
    timeout_seconds: int

    def flags(self, names: str) -> int:
        """The sum of the model's constants with these names, which are separated by spaces."""
        constants = dict(re.findall(r"(?m)^#define (\w+) +(\d+)\b", self.path.read_text()))
        return sum(int(constants[name]) for name in names.split())


class Search(NamedTuple):
    """One search, and its expected result. Variant and check are names from the model, separated by spaces."""

    model: Model
    name: str
    variant: str
    check: str
    bounds: dict[str, int]
    holds: bool
    cycles: bool  # look for livelocks too


def build(model: Model, folder: Path, breadth_first: bool) -> Path:
    """Build the verifier, unless it is there. Breadth first finds the shortest counterexample, but no livelock."""
    program = folder / ("breadth-first" if breadth_first else "depth-first")
    if not program.exists() or program.stat().st_mtime < model.path.stat().st_mtime:
        folder.mkdir(parents=True, exist_ok=True)
        (folder / model.path.name).write_text(model.path.read_text())
        subprocess.run(["spin", "-a", model.path.name], cwd=folder, check=True)
        options = ["-DNOREDUCE", "-DNOFAIR", f"-DMEMLIM={model.memory_megabytes}"]
        options += ["-DBFS", "-DSAFETY"] if breadth_first else ["-DNOSTUTTER"]
        subprocess.run(["gcc", "-O1", "-w", *options, "-o", program, "pan.c"], cwd=folder, check=True)
    return program


def verify(search: Search, builds: Path) -> bool:
    """Do one search and print its result. Return whether that is the expected one."""
    model = search.model
    settings = {"variant": model.flags(search.variant), "check": model.flags(search.check)} | search.bounds
    environment = os.environ | {name.upper(): str(value) for name, value in settings.items()}
    program = build(model, builds / model.path.stem, breadth_first=not search.holds and not search.cycles)

    def pan(*options: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["timeout", "-s", "INT", str(model.timeout_seconds), program, *options],
            cwd=program.parent,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )

    done = pan("-E", "-n", f"-m{model.depth}", "-w24" if search.holds else "-w20", *(["-a"] if search.cycles else []))
    states = re.search(r"(\S+) states, stored", done.stdout)
    steps = ""
    if "acceptance cycle (at depth" in done.stdout:
        result, steps = "fails", " (livelock)"
    elif "errors: 1" in done.stdout:
        trail = pan("-r", "-S").stdout
        result = "fails" if "VIOLATED" in trail else "ERROR"
        steps = "\n    " + "; ".join(trail.split("VIOLATED")[0].splitlines())
    elif done.returncode or not states or re.search("not completed|too small|Interrupted", done.stdout):
        result = "INCOMPLETE"
    else:
        result = "holds"
    bounds = ", ".join(f"{value} {name}" for name, value in search.bounds.items())
    print(f"{search.name}: {search.check} {result}; {bounds}, {states[1] if states else '?'} states{steps}", flush=True)
    return result == ("holds" if search.holds else "fails")
