"""Running other programs."""

import subprocess

from ha_mail import Problem

# Seconds.
PATIENCE = 60


def run(*command: str, seconds: float = PATIENCE) -> subprocess.CompletedProcess[str]:
    """Run a command to its end, however it ends.

    :raises Problem: it cannot be started, or is not over in time
    """
    try:
        return subprocess.run(
            command,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=seconds,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise Problem(f"{' '.join(command)}: no end after {seconds:g} s.") from None
    except OSError as error:
        raise Problem(f"{' '.join(command)}: {error.strerror}.") from error


def output(*command: str, seconds: float = PATIENCE) -> str:
    """What a command prints.

    :raises Problem: as :func:`run`, and if it fails
    """
    done = run(*command, seconds=seconds)
    if done.returncode:
        raise Problem(
            f"{' '.join(command)}: exit code {done.returncode}, {(done.stderr or done.stdout).strip()[-500:]}"
        )
    return done.stdout
