"""Runs uacme, which speaks ACME and asks the CA when to renew (ARI)."""

import random
import subprocess
import time
from pathlib import Path

from ha_mail import Problem, commands
from ha_mail.internet.acme import failures, install, pem
from ha_mail.internet.acme.settings import Certificate, Settings

TIMEOUT_SECONDS = 120
SECONDS_PER_NAME = 15
RUNS_PER_NAME = 6
ISSUED, NOT_DUE = 0, 1
# Random, so that nodes that lost the same order do not meet again.
RETRY_SECONDS = (1, 6)
# The load balancers answer every challenge from the account's thumbprint, so the hook only selects the type.
HOOK = b'#!/bin/sh\n[ "$2" = http-01 ]\n'


class Unreachable(Problem):
    """The CA did not answer or served another node, so the attempt counts against none of its limits."""


class Unvalidated(Problem):
    """The CA could not validate `names`. The failure counts against no limit of the order's other names."""

    def __init__(self, message: str, names: list[str]) -> None:
        super().__init__(message)
        self.names = names


def chain_path(certificate: Certificate) -> Path:
    """Where uacme keeps the last chain that it received."""
    return certificate.workspace / "request-cert.pem"


def _hook_path(settings: Settings) -> Path:
    """Not with the state, because /var may be mounted noexec."""
    return Path(settings.tls, "acme-hook")


def prepare(settings: Settings) -> None:
    """Write the files that all orders share."""
    key = Path(settings.state, "private/key.pem")
    key.parent.mkdir(exist_ok=True)
    install.write(key, f"{settings.account_key}\n".encode())
    install.write(_hook_path(settings), HOOK, 0o700)


def _issue(arguments: list[str], name_count: int) -> subprocess.CompletedProcess[str]:
    """uacme 1.7.6 gives up if a challenge without a token, such as dns-persist-01, is listed before http-01.

    Let's Encrypt shuffles the list for each request, and continues the same order without counting a failure.
    """
    for _run in range(RUNS_PER_NAME * name_count):
        result = commands.run(*arguments, seconds=TIMEOUT_SECONDS + SECONDS_PER_NAME * name_count)
        if result.returncode in (ISSUED, NOT_DUE) or "failed to parse challenge" not in result.stderr:
            break
    return result


def order(settings: Settings, certificate: Certificate, names: list[str], *, force: bool) -> bool:
    """Order a certificate if it is due. Return whether one was issued."""
    request = certificate.workspace / "request.csr"
    request.write_bytes(pem.request(certificate.key, names))
    base = ["uacme", "--acme-url", settings.directory, "--confdir", settings.state, "--never-create", "--yes"]
    options = ["--no-ocsp", "--hook", str(_hook_path(settings)), *(["--force"] if force else [])]
    if current := pem.leaf(chain_path(certificate)):
        # Applies if the CA offers no ARI.
        options += ["--days", str(max(1, (current.not_valid_after_utc - current.not_valid_before_utc).days // 3))]
    # Each of the other nodes can win an order once, and the account may have to be created.
    for attempt in range(certificate.node_count + 2):
        if attempt:
            time.sleep(random.uniform(*RETRY_SECONDS))
        result = _issue([*base, *options, "issue", str(request)], len(names))
        if result.returncode in (ISSUED, NOT_DUE):
            for backup in certificate.workspace.glob("request-cert-*.pem"):
                backup.unlink()
            return result.returncode == ISSUED
        output = " ".join(result.stderr.split())
        if "failed to fetch directory" in output:
            reason = result.stderr.splitlines()[0].rpartition("failed: ")[2]
            raise Unreachable(f"{settings.directory} does not answer ({reason}). Check DNS and outbound HTTPS.")
        if "no account associated" in output:
            # Fails if another node was faster, so the next attempt decides.
            output = " ".join(commands.run(*base, "new").stderr.split()) or output
        elif not failures.is_transient(output):
            break
    if unvalidated := failures.unvalidated_names(output, names):
        raise Unvalidated(failures.describe(output, names), unvalidated)
    error = Unreachable if failures.is_lost_order(output) else Problem
    raise error(failures.describe(output, names))
