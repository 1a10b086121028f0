"""Run tools/new-site, and answers that it accepts."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from pathlib import Path

from . import ROOT, commands
from .commands import Result

ANSWERS = {
    "domain": "kontor.test",
    "network": "10.20.30.0/24",
    "lb1": "10.20.30.11",
    "lb2": "10.20.30.12",
    "mail1": "10.20.30.21",
    "mail2": "10.20.30.22",
    "mail3": "10.20.30.23",
    "service1": "10.20.30.111",
    "service2": "10.20.30.112",
    "seats": "10.20.30.241",
}
THREE = {"domain": "kontor.test", "machines": "10.20.30.21,10.20.30.22,10.20.30.23", "free": "10.20.30.101/24"}
HOSTER = {"domain": "kontor.test", "machines": "10.1.0.5 10.2.0.6 10.250.7.7", "free": "none"}
ALL_OPTIONS = {"user": "admin", "encrypt": "yes", "alerts": "ntfy"}
ALERT_URL = "https://pager.test/s3cret"


def new_site(path: Path, base: Mapping[str, str] | None = None, **answers: str | None) -> Result:
    """Without a terminal, and without packages (-S): a plain Python is enough. Both streams are in `stdout`."""
    given = [f"{name}={value}" for name, value in {**(base or ANSWERS), **answers}.items() if value is not None]
    run = commands.run(sys.executable, "-S", ROOT / "tools/new-site", path, *given, check=False, timeout=60)
    return Result(run.args, run.returncode, run.output, "")


def files(path: Path) -> dict[str, str]:
    """The content of each YAML file below a directory."""
    return {str(file.relative_to(path)): file.read_text(encoding="utf-8") for file in path.rglob("*.yml")}
