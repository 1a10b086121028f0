"""Runs in the virtual machine of test_real_kernel.py, and writes what it finds to the second serial port."""

import contextlib
import json
import pathlib
import subprocess
import time

# In the guest's time. Long enough for a daemon that fails after its start to be restarted.
SETTLE_SECONDS = 20
# No profile of chronyd lets it read this file.
FORBIDDEN = "/etc/shadow"
PROPERTIES = "Id,ActiveState,SubState,NRestarts,Result"


def output(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True, errors="replace", check=False).stdout


def profiles() -> dict[str, str]:
    """The AppArmor label of each program that runs."""
    found = {}
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            found[(process / "comm").read_text().strip()] = (process / "attr/current").read_text().strip()
    return found


def units() -> dict[str, dict[str, str]]:
    blocks = output("systemctl", "show", "--all", f"--property={PROPERTIES}", "*").strip().split("\n\n")
    found = [dict(line.split("=", 1) for line in block.splitlines()) for block in blocks]
    return {unit["Id"]: unit for unit in found}


def denials() -> list[str]:
    lines = output("journalctl", "--boot", "--output=cat", "_TRANSPORT=kernel", "+", "_TRANSPORT=audit").splitlines()
    return [line for line in lines if 'apparmor="DENIED"' in line]


def provoke_denial() -> list[str]:
    """Shows that a denial would have been seen."""
    change = "open('/proc/self/attr/current', 'wb', 0).write(b'changeprofile /usr/sbin/chronyd')"
    output("python3", "-c", f"{change}; open({FORBIDDEN!r})")
    time.sleep(1)
    return [line for line in denials() if FORBIDDEN in line]


if __name__ == "__main__":
    output("systemctl", "is-system-running", "--wait")
    time.sleep(SETTLE_SECONDS)
    report = {
        "kernel": output("uname", "-r").strip(),
        "units": units(),
        "profiles": profiles(),
        "denials": denials(),
        "journal": output("journalctl", "--boot", "--output=short-monotonic"),
        "provoked": provoke_denial(),
    }
    pathlib.Path("/dev/ttyS1").write_text(json.dumps(report))
