"""Signals for the processes of patroni.service, without systemctl, which may have to be read from a hung disk."""

import contextlib
import os
import pathlib

CGROUP = "/sys/fs/cgroup/system.slice/patroni.service"


class PatroniUnit:
    """Patroni, and PostgreSQL in the same control group."""

    def __init__(self, cgroup: str = CGROUP) -> None:
        self._process_list = pathlib.Path(cgroup, "cgroup.procs")

    def send(self, program: str, signal_number: int) -> int:
        """Signal all processes of a program; return how many there were."""
        count = 0
        with contextlib.suppress(FileNotFoundError):
            for pid in self._process_list.read_text(encoding="ascii").split():
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    if pathlib.Path(f"/proc/{pid}/comm").read_bytes().strip() == program.encode():
                        os.kill(int(pid), signal_number)
                        count += 1
        return count
