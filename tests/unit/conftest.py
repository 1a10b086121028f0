"""Makes the ledger and the collection importable."""

import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT), str(ROOT / "collections")]

from node.tests.program_fixtures import fixture_environment, fixture_load, fixture_stand_ins  # noqa: E402, F401
