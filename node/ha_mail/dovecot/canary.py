"""Verifies that the installed Dovecot works with the replicator, which reads and writes its private formats.

dovecot-canary           run the test, unless these package versions have passed it or were accepted
dovecot-canary again     run it in any case
dovecot-canary accept    let these versions serve although they fail
dovecot-canary admit     for systemd and apt: as the first, but the versions that the canary found at its first run pass

After a failure Dovecot does not start, and its health check has the reason.
"""

import fcntl
import os
import sys
import time

from ha_mail import Problem, commands, configuration
from ha_mail.dovecot import canary_record
from ha_mail.dovecot.canary_record import Record, Result

CONFIGURATION = "/etc/ha-mail/dovecot-canary.json"
# Together less than the 90 s that systemd allows for Dovecot's start, which it repeats every second.
TIMEOUT_SECONDS, RETRY_SECONDS = 60, 15
REMEDY = 'Fix that or roll the packages back, then run "/usr/local/lib/ha-mail/dovecot-canary".'
# By subcommand: the results with which the test is not run.
SUFFICIENT: dict[str, set[Result]] = {
    "": {Result.PASSED, Result.ACCEPTED},
    "again": set(),
    "admit": {Result.PASSED, Result.ACCEPTED, Result.INHERITED},
}


def installed() -> dict[str, str]:
    """The versions of Dovecot's packages whose files are on the disk."""
    listing = commands.output(
        "dpkg-query", "--show", "--showformat=${db:Status-Status} ${Package} ${Version}\n", "dovecot*"
    )
    lines = [line.split() for line in listing.splitlines()]
    return {fields[1]: fields[2] for fields in lines if fields[0] not in ("not-installed", "config-files")}


def run_test() -> str:
    """What went wrong. In a PID namespace, so that every process of the test ends with it."""
    command = ["unshare", "--pid", "--fork", "--kill-child", sys.executable, "-E", sys.argv[0], "test"]
    try:
        done = commands.run(*command, seconds=TIMEOUT_SECONDS)
    except Problem as problem:
        return str(problem)
    if not done.returncode:
        return ""
    *details, reason = done.stderr.strip().splitlines() or [f"the test ended with the exit code {done.returncode}"]
    for line in details:
        print(line, file=sys.stderr)
    return reason


def verify(mode: str) -> None:
    """:raises Problem: the packages have not passed"""
    packages = installed()
    record = canary_record.read() or canary_record.write(Record(packages, Result.INHERITED))
    known = record.result if record.packages == packages else None
    if mode == "accept":
        canary_record.write(Record(packages, Result.ACCEPTED))
        return
    if known in SUFFICIENT[mode]:
        return
    name = f"Dovecot {packages.get('dovecot-core', '(no package)')}"
    if failure := run_test():
        reason = f"{name} has failed the replication canary: {failure.rstrip('.')}. {REMEDY}"
        # A repeated failure is no news about versions that were allowed to serve without a pass.
        result = known if known in (Result.INHERITED, Result.ACCEPTED) else Result.FAILED
        canary_record.write(Record(packages, result, reason))
        raise Problem(reason)
    canary_record.write(Record(packages, Result.PASSED))
    print(f"{name} has passed the replication canary")


def _has_failed_before() -> bool:
    record = canary_record.read()
    return record is not None and record.result is Result.FAILED and record.packages == installed()


def main(arguments: list[str]) -> None:
    """See above."""
    if arguments not in ([], ["again"], ["accept"], ["admit"], ["test"]):
        sys.exit(__doc__)
    if os.geteuid():
        raise Problem("found an ordinary user, expected root.")
    if arguments == ["test"]:
        from ha_mail.dovecot import canary_checks  # noqa: PLC0415 - each start of Dovecot would wait for the import

        canary_checks.run(configuration.load(CONFIGURATION, dict[str, str], "dovecot")["store"])
        return
    if arguments == ["admit"] and _has_failed_before():
        time.sleep(RETRY_SECONDS)
    os.makedirs(canary_record.DIRECTORY, exist_ok=True)
    os.chmod(canary_record.DIRECTORY, 0o755)
    with open(os.open(f"{canary_record.DIRECTORY}/lock", os.O_WRONLY | os.O_CREAT, 0o600), "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        verify("".join(arguments))
