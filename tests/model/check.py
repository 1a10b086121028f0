#!/usr/bin/env python3
"""Check seat.pml and site.pml with spin.

    tests/model/check.py                        both models: small bounds, the known limits, and the mutations
    tests/model/check.py seat | site            the same for one model
    tests/model/check.py deep                   both models: larger bounds
    tests/model/check.py seat-deep | site-deep  the same for one model
    tests/model/check.py NAME...                single runs

Needs spin and gcc. The verifiers are built in a temporary folder, or in $SEAT_BUILD, where they are kept.
Exits with 1 if a result is not the expected one, or a search is incomplete.
"""

from __future__ import annotations

import os
import sys
import tempfile
from pathlib import Path

import seat_runs
import site_runs
from verifier import verify


def main(names: list[str]) -> int:
    """Do the runs that are asked for."""
    groups = {
        "seat": [run.search() for run in seat_runs.QUICK],
        "site": [run.search() for run in site_runs.QUICK],
        "seat-deep": [run.search() for run in seat_runs.DEEP],
        "site-deep": [run.search() for run in site_runs.DEEP],
    }
    known = {search.name: [search] for group in groups.values() for search in group} | groups
    known["deep"] = groups["seat-deep"] + groups["site-deep"]
    if unknown := [name for name in names if name not in known]:
        print(f"found {', '.join(unknown)}, expected some of {', '.join(known)}", file=sys.stderr)
        return 2
    searches = [search for name in names or ["seat", "site"] for search in known[name]]
    with tempfile.TemporaryDirectory() as temporary:
        builds = Path(os.environ.get("SEAT_BUILD", temporary)).resolve()
        unexpected = [search.name for search in searches if not verify(search, builds)]
    print(f"unexpected: {', '.join(unexpected)}" if unexpected else "all as expected")
    return 1 if unexpected else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
