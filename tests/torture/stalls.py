"""Timed stops of a node or of a disk, in the background. They need no cgroup controller and no device mapper."""

import json
import os
import pathlib
import subprocess
import sys
from collections.abc import Sequence

from .lab import LabError, Node

# A stop may be this much longer than planned.
LATE_SECONDS = 0.25

# Pairs of the seconds stopped, and the seconds running afterwards.
Timetable = Sequence[tuple[float, float]]


class Stalls:
    """A running `staller.py`."""

    def __init__(self, name: str, kind: str, descriptor: int, timetable: Timetable) -> None:
        self.name, self.timetable = name, timetable
        program = pathlib.Path(__file__).with_name("staller.py")
        self.process = subprocess.Popen(
            [sys.executable, "-I", "-S", program, kind, str(descriptor), json.dumps(timetable)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            pass_fds=[descriptor],
            start_new_session=True,
        )

    @classmethod
    def of_node(cls, node: Node, timetable: Timetable) -> "Stalls":
        """Stop all processes of a node. Its kernel still answers."""
        if not node.pid or not node.cgroup.name.startswith("libpod-"):
            raise LabError(f"{node.name} has the control group {node.cgroup}, expected a running one made by podman")
        descriptor = os.open(node.cgroup, os.O_RDONLY | os.O_DIRECTORY)
        try:
            return cls(node.name, "cgroup", descriptor, timetable)
        finally:
            os.close(descriptor)

    def abort(self) -> None:
        """Resume the target now."""
        if self.process.returncode is None:
            self.process.communicate()

    def _stops(self, output: str) -> list[dict[str, float]]:
        if self.process.returncode:
            raise LabError(f"{self.name} could not be stalled: {output[-500:]}")
        return [json.loads(line) for line in output.splitlines()]

    def stop(self) -> list[float]:
        """End it now. Returns the lengths of the stops that the kernel has confirmed, and fails without any."""
        stops = self._stops(self.process.communicate()[0])
        lengths = [stop["seconds"] for stop in stops if stop["confirmed"]]
        if not lengths:
            raise LabError(f"the kernel confirmed none of {len(stops)} stops of {self.name}, expected at least one")
        return lengths

    def finish(self) -> list[float]:
        """Wait for the end of the timetable. Returns the lengths of the stops, and fails unless all were as planned."""
        self.process.wait()
        stops = self._stops(self.process.communicate()[0])
        for stop, (planned, _running) in zip(stops, self.timetable, strict=True):
            if not stop["confirmed"]:
                raise LabError(f"no service of {self.name} was frozen after {planned} s, expected all of them")
            if stop["seconds"] > planned + LATE_SECONDS:
                raise LabError(
                    f"a pause of {self.name} took {stop['seconds']:.2f} s, expected {planned} s; "
                    "repeat the run on a machine that is less busy"
                )
        return [stop["seconds"] for stop in stops]
