"""Applies faults, and records them in the lab first, so that another process can undo them after a kill."""

import contextlib
import dataclasses
import fcntl
import json
import signal
from collections.abc import Callable, Iterator

from tests.torture.lab import LabError, Node, in_parallel

from .cluster import RECOVERY_SECONDS, Cluster, wait_while
from .faults import Fault

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


@contextlib.contextmanager
def uninterrupted() -> Iterator[None]:
    """Delay Ctrl-C, because a script that continued on a node could overtake its own undo."""
    received = []
    handlers = {number: signal.signal(number, lambda number, _: received.append(number)) for number in SIGNALS}
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
    if received:
        raise KeyboardInterrupt


class Injector:
    """The faults of one lab. Get it from ``exclusive``."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster, self._file = cluster, cluster.state / "faults.json"
        self.unfinished = self._file.exists()
        self.faults = [Fault(**entry) for entry in json.loads(self._file.read_bytes())] if self.unfinished else []

    def _record(self) -> None:
        """From now until ``restore`` has ended, the next process finds this run unfinished."""
        new = self._file.with_suffix(".new")
        new.write_text(json.dumps([dataclasses.asdict(fault) for fault in self.faults]))
        new.replace(self._file)

    def _on_nodes(self, fault: Fault, action: Callable[[Node], object]) -> list[object]:
        return in_parallel(action, [self._cluster.nodes[name] for name in fault.nodes])

    def inject(self, fault: Fault) -> None:
        """Cause a fault, and verify that it is there."""
        with uninterrupted():
            self.faults.append(fault)
            self._record()
            self._on_nodes(fault, lambda node: node.kill() if fault.power_off else node.run("sh", "-ec", fault.inject))
        if missing := wait_while(lambda: set(fault.nodes) - set(self.affected(fault)), 5):
            raise LabError(f"the fault ({fault}) had no effect on {missing}; correct it in lab/game_day")

    def affected(self, fault: Fault) -> list[str]:
        """The nodes of a fault that still have it, or are off."""
        script = f"if {fault.present}; then echo present; fi"
        answers = self._on_nodes(fault, lambda node: not node.pid or node.run("sh", "-c", script))
        return [name for name, present in zip(fault.nodes, answers, strict=True) if present]

    def undo(self, fault: Fault) -> None:
        """Remove one fault. If that fails, it stays in the record."""

        def undo_on(node: Node) -> None:
            # A power-off that was killed halfway has only taken the links down.
            if fault.power_off and node.pid and "DOWN" in node.run("ip", "-brief", "link", "show", "type", "veth"):
                node.kill()
            node.start()
            node.run("sh", "-ec", fault.undo)

        self._on_nodes(fault, undo_on)
        self.faults.remove(fault)
        self._record()

    def restore(self) -> None:
        """Undo all faults, the last one first, and wait until the lab is healthy."""
        errors = []
        with uninterrupted():
            self._cluster.refresh()
            for fault in self.faults[::-1]:
                try:
                    self.undo(fault)
                except LabError as error:
                    errors.append(f"{fault}: {error}")
        for node in self._cluster.mailservers:
            if node.pid:
                node.run("postqueue", "-f", timeout=10, check=False)
        if problem := "\n".join(errors) or wait_while(self._cluster.problem, RECOVERY_SECONDS):
            raise LabError(f"the lab has not recovered. Repair this, then run `make game-day` again:\n{problem}")
        if self._cluster.silences():  # they would suppress the next page
            self._cluster.run_playbook("acknowledge", minutes=0)
        self._file.unlink(missing_ok=True)


@contextlib.contextmanager
def exclusive(cluster: Cluster) -> Iterator[Injector]:
    """The injector of a lab, for one process at a time."""
    cluster.state.mkdir(exist_ok=True)
    with (cluster.state / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabError(f"a game or a runbook test is running on lab {cluster.name!r}; end it first") from None
        yield Injector(cluster)
