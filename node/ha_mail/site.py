"""What this node may do as a member of one of two sites. ha-mail-site writes it every second; other programs read."""

import dataclasses
import enum
import json
import os
import time

CONFIGURATION = "/etc/ha-mail/site.json"
STATE = "/run/ha-mail-site/state.json"


class Mode(enum.StrEnum):
    """Of a node."""

    ACTIVE = "active"
    CLOSING = "closing"  # a switch has ended the sessions, and the last changes go to the other site
    PASSIVE = "passive"
    PROMOTING = "promoting"
    FORMER = "former"  # after a planned switch, until the rejoin
    CLOSED = "closed"  # deposed, or not confirmed


def now() -> float:
    """Seconds on the clock of `State.valid_until`, which also counts while the machine is suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


@dataclasses.dataclass(frozen=True)
class State:
    """The default is that of a node that has just booted."""

    mode: Mode = Mode.CLOSED
    epoch: int = 0
    standby: bool = False  # the passive site may succeed the active one
    valid_until: float = 0  # when the kernel closes the mailbox ports, unless the permission is renewed

    def is_open(self) -> bool:
        """Whether users may change mailboxes on this node now."""
        return self.mode is Mode.ACTIVE and now() < self.valid_until


def load(path: str = STATE) -> State:
    """The state of a node that is known to belong to a pair of sites."""
    try:
        with open(path, encoding="ascii") as file:
            values = json.load(file)
        return State(Mode(values["mode"]), values["epoch"], values["standby"], values["valid_until"])
    except (OSError, ValueError, KeyError):
        return State()


def read() -> State | None:
    """The state of this node; None on a single site."""
    return load() if os.path.exists(CONFIGURATION) else None
