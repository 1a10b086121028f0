"""The mail clients of tests/e2e/outside, which run on the node `outside`."""

from __future__ import annotations

import subprocess

import pytest

from .. import nodes, playbooks
from ..commands import Result

FOLDER = "/root/e2e"
ENVIRONMENT = {"E2E_SITE": f"{FOLDER}/site.json"}


def install_clients() -> None:
    """Copy the clients and the description of the site to `outside`."""
    playbooks.run(
        "playbooks/test-service.yml", "--limit", "outside", "-e", "test_service_args=--collect-only", timeout=300
    )


@pytest.fixture(scope="module", autouse=True)
def fixture_clients() -> None:
    """Applies to all tests of a module that imports it."""
    install_clients()


def carry(*arguments: str) -> Result:
    """Run carry.py, which delivers mail and checks that it is still there."""
    return nodes.run("outside", "python3", "carry.py", *arguments, cwd=FOLDER, env=ENVIRONMENT)


def start_client(program: str, *arguments: str) -> subprocess.Popen[str]:
    """Start a client, with pipes for its standard input and output."""
    pipe = subprocess.PIPE
    return nodes.start("outside", "python3", program, *arguments, stdin=pipe, stdout=pipe, cwd=FOLDER, env=ENVIRONMENT)
