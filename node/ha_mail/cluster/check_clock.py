"""check-clock: is this node's clock right, and does it follow a time server? Exit code 0 and how far it is off, or 1 and what is wrong.

In a container the clock is its host's, and chronyd only looks at it (-x). That no time server answers there is no fault; that the clock is wrong is.
"""

import subprocess

DEFAULTS = "/etc/default/chrony"
LIMIT = 0.5  # seconds, as between two nodes that are compared (check-drift.yml): logs keep their order, and no one-time code notices
PATIENCE = 5  # seconds


class Problem(Exception):
    """A sentence."""


def ask(what: str) -> list[list[str]]:
    """Lines of ``chronyc -c`` as lists of fields.

    :raises Problem: there is no answer
    """
    try:
        done = subprocess.run(
            ["chronyc", "-c", "-n", what],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Problem(f"chronyd could not be asked: {error}") from None
    if done.returncode:
        raise Problem(f"chronyd does not answer: {done.stdout.strip()}")
    return [line.split(",") for line in done.stdout.splitlines()]


def follows_nobody(tracking: list[str], sources: list[list[str]]) -> str:
    """Why the clock has no time server; nothing where it has one. Fields as in chronyc(1): a source's sixth holds its last eight answers as bits."""
    names = ", ".join(source[2] for source in sources)
    if not sources:
        return "none is known"
    if not any(int(source[5], 8) for source in sources):
        return f"none of {names} answers"
    if tracking[-1] == "Not synchronised":
        return f"{names} answer, and chronyd trusts none of them yet"
    return ""


def verdict(tracking: list[str], sources: list[list[str]], shared: bool) -> str:
    """How the clock is.

    :param shared: it is that of the machine on which this container runs
    :raises Problem: it is not right
    """
    off = abs(float(tracking[4]))
    if off > LIMIT:
        whose, remedy = (
            ("the machine on which this container runs", "set it there")
            if shared
            else ("this node", "look at `chronyc tracking`; `chronyc makestep` sets it at once")
        )
        raise Problem(f"the clock of {whose} is off by {off:.3f} s, expected {LIMIT} s at the most; {remedy}.")
    alone = follows_nobody(tracking, sources)
    if alone and not shared:
        raise Problem(
            f"the clock follows no time server: {alone}. Let UDP port 123 out to them, or name others in mail_ntp_servers; "
            "`chronyc sources` shows them."
        )
    return f"no time server to compare with ({alone}); the clock is its host's" if alone else f"off by {off:.6f} s"


def check() -> str:
    """Ask chronyd for the verdict. Raises Problem or OSError."""
    with open(DEFAULTS, encoding="utf-8") as file:
        shared = any(line.startswith("DAEMON_OPTS") and " -x" in line for line in file)
    return verdict(ask("tracking")[0], ask("sources"), shared)


def main() -> int:
    """Entry point."""
    try:
        print(check())
    except (Problem, OSError) as problem:
        print(problem)
        return 1
    return 0
