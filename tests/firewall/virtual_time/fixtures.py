"""Run every test of this folder, and the playbooks that it starts, in simulated time."""

from __future__ import annotations

import importlib
import os
import pathlib

import pytest

from . import client
from .clock import CLOCK, FILE_VARIABLE, PLUGIN_MODULES

STARTUP = pathlib.Path(__file__).with_name("startup")


@pytest.fixture(scope="session")
def clock_file(tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    """The file with the devices' time."""
    path = tmp_path_factory.mktemp("clock") / "microseconds"
    CLOCK.open(path)
    return path


@pytest.fixture(autouse=True)
def simulated_time(clock_file: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Patch for one test only, because the same process may run other folders too."""
    CLOCK.reset()
    client.install(monkeypatch.setattr)
    for name in PLUGIN_MODULES:
        monkeypatch.setattr(importlib.import_module(name), "time", CLOCK)
    monkeypatch.setenv(FILE_VARIABLE, str(clock_file))
    monkeypatch.setenv("PYTHONPATH", str(STARTUP), prepend=os.pathsep)
