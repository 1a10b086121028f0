#!/usr/bin/env python3
"""Check seat.pml with spin.

    tests/model/check.py            small bounds, the known limits, and the mutations
    tests/model/check.py deep       larger bounds
    tests/model/check.py NAME...    single runs

Needs spin and gcc. The verifier is built in a temporary folder, or in $SEAT_BUILD, where it is kept.
Exits with 1 if a result is not the expected one, or a search is incomplete.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

MODEL = Path(__file__).with_name("seat.pml")
CONSTANTS = {name: int(value) for name, value in re.findall(r"(?m)^#define (\w+) +(\d+)\b", MODEL.read_text())}
TIMEOUT_SECONDS, MEMORY_MEGABYTES = 150, 4000
ALL = "S1 S2 S3 S4 S5 L"  # S6 has runs of its own, because UIDs multiply the states


class Run(NamedTuple):
    """One search. Variant and check are names from the model, separated by spaces."""

    name: str
    variant: str
    check: str
    faults: int
    messages: int
    holds: bool = False
    copies: int = 2
    cycles: bool = False  # look for livelocks too


IMPLEMENTATION = [
    Run("all-1-2", "", f"{ALL} S6", 1, 2, holds=True, cycles=True),
    Run("all-2-1", "", ALL, 2, 1, holds=True, cycles=True),
    Run("third-copy-1-1", "", ALL, 1, 1, holds=True, copies=3),
]
LIMITS = [
    Run("lost-move", "STRICT_MOVE NO_MISTAKES", "S1", 1, 2),
    Run("ineligible-newer-copy", "STRICT_RANK NO_MISTAKES", "S4", 1, 1),
    Run("no-relay", "NO_RELAY NO_MISTAKES", "S4", 1, 1),
    Run("bad-mailbox-filled", "BAD_MAILBOX NO_MISTAKES", "S5", 3, 1),
    Run("jumps-coincide", "LONG_PAUSES NO_MISTAKES", "S6", 3, 2),
    Run("uids-descend", "NO_MISTAKES", "ASCENDING", 2, 2),
]
MUTATIONS = [
    Run("no-quarantine", "NO_QUARANTINE NO_MISTAKES", "S1", 1, 1),
    Run("tombstones-first", "TOMBSTONES_FIRST NO_MISTAKES", "S1", 2, 2),
    Run("no-salvage", "NO_SALVAGE NO_MISTAKES", "S2", 1, 1),
    Run("one-way", "ONE_WAY NO_MISTAKES", "S3", 1, 1),
    Run("no-rank", "NO_RANK NO_MISTAKES", "S4", 1, 1),
    Run("always-filled", "ALWAYS_FILLED NO_MISTAKES", "S5", 2, 1),
    Run("no-jump", "NO_JUMP NO_MISTAKES", "S6", 1, 2),
    Run("raise-without-gap", "RAISE_NO_GAP NO_MISTAKES", "S6", 2, 2),
    Run("successor-reinstalled", "STAY_INTACT NO_MISTAKES", "S6", 2, 2),
    Run("successor-rolled-back", "ANY_PROCESS NO_MISTAKES", "S6", 2, 2),
    Run("ineligible-veto", "INELIGIBLE_VETO NO_MISTAKES", "L", 1, 1),
    Run("endless-retry", "NO_SALVAGE ENDLESS_RETRY NO_MISTAKES", "S1", 1, 1, cycles=True),
]
DEEP = [
    Run("all-2-2", "", ALL, 2, 2, holds=True, cycles=True),
    Run("all-3-1", "", ALL, 3, 1, holds=True),
    Run("all-1-3", "", ALL, 1, 3, holds=True),
    Run("uids-2-2", "BAD_MAILBOX", "S6", 2, 2, holds=True),
    Run("no-relay-uids-2-2", "NO_RELAY NO_MISTAKES", "S6", 2, 2, holds=True),
    Run("third-copy-uids-1-2", "", "S6", 1, 2, holds=True, copies=3),
    Run("bad-mailbox-2-2", "BAD_MAILBOX", "S1 S2 S3 L", 2, 2, holds=True),
    Run("no-relay-2-2", "NO_RELAY", "S1 S2 S3 S5 L", 2, 2, holds=True),
    Run("third-copy-2-1", "", ALL, 2, 1, holds=True, copies=3),
]


def verifier(folder: Path, breadth_first: bool) -> Path:
    """Build the verifier, unless it is there. Breadth first finds the shortest counterexample, but no livelock."""
    program = folder / ("breadth-first" if breadth_first else "depth-first")
    if not program.exists() or program.stat().st_mtime < MODEL.stat().st_mtime:
        (folder / MODEL.name).write_text(MODEL.read_text())
        subprocess.run(["spin", "-a", MODEL.name], cwd=folder, check=True)
        options = ["-DBFS", "-DSAFETY"] if breadth_first else ["-DNOSTUTTER"]
        subprocess.run(
            [
                "gcc",
                "-O1",
                "-w",
                "-DNOREDUCE",
                "-DNOFAIR",
                f"-DMEMLIM={MEMORY_MEGABYTES}",
                *options,
                "-o",
                program,
                "pan.c",
            ],
            cwd=folder,
            check=True,
        )
    return program


def search(run: Run, folder: Path) -> bool:
    """Do one search and print its result. Return whether that is the expected one."""
    settings = {
        "VARIANT": sum(CONSTANTS[name] for name in run.variant.split()),
        "CHECK": sum(CONSTANTS[name] for name in run.check.split()),
        "FAULTS": run.faults,
        "MESSAGES": run.messages,
        "COPIES": run.copies,
    }
    environment = os.environ | {name: str(value) for name, value in settings.items()}
    program = verifier(folder, breadth_first=not run.holds and not run.cycles)

    def pan(*options: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["timeout", "-s", "INT", str(TIMEOUT_SECONDS), program, *options],
            cwd=folder,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )

    done = pan("-E", "-n", "-m1000", "-w24" if run.holds else "-w20", *(["-a"] if run.cycles else []))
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
    print(
        f"{run.name}: {run.check} {result}; {run.faults} faults, {run.messages} messages, {run.copies} copies, "
        f"{states[1] if states else '?'} states{steps}",
        flush=True,
    )
    return result == ("holds" if run.holds else "fails")


def main(names: list[str]) -> int:
    """Do the runs that are asked for."""
    quick = IMPLEMENTATION + LIMITS + MUTATIONS
    known = {run.name: [run] for run in quick + DEEP} | {"deep": DEEP}
    if unknown := [name for name in names if name not in known]:
        print(f"found {', '.join(unknown)}, expected some of {', '.join(known)}", file=sys.stderr)
        return 2
    runs = [run for name in names for run in known[name]] or quick
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(os.environ.get("SEAT_BUILD", temporary)).resolve()
        folder.mkdir(parents=True, exist_ok=True)
        unexpected = [run.name for run in runs if not search(run, folder)]
    print(f"unexpected: {', '.join(unexpected)}" if unexpected else "all as expected")
    return 1 if unexpected else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
