"""The refills that this node still owes, and why. While there is one, the node is not fully redundant.

The replayer writes its progress to progress.json. "queue-journal status" and the replicator's commands read it.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
from collections.abc import Mapping

from ha_mail import files, site
from ha_mail.postfix.journal import replay_requests
from ha_mail.postfix.journal.settings import Settings


@dataclasses.dataclass(frozen=True)
class Progress:
    """Of one request. The default is that of a request on which no work is recorded."""

    is_complete: bool = False
    deliveries: int = 0  # that need no more work
    obstacle: str = 'It has not begun; if that lasts, see "journalctl -u ha-mail-queue-replay".'


def publish(settings: Settings, progress: Mapping[str, Progress]) -> None:
    """Record the progress by request id. It need not be durable, because a replayer that starts repeats the work."""
    entries = {name: dataclasses.asdict(one) for name, one in progress.items()}
    files.replace(f"{settings.folder}/progress.json", json.dumps(entries))


def read(settings: Settings) -> dict[replay_requests.Request, Progress]:
    """The open requests.

    :raises Problem: the replicator's list cannot be read
    """
    progress = {}
    # Before the list: the replayer drops a request from this file only after it has closed it.
    with (
        contextlib.suppress(FileNotFoundError, ValueError, TypeError),
        open(f"{settings.folder}/progress.json", "rb") as file,
    ):
        progress = {name: Progress(**entry) for name, entry in dict(json.load(file)).items()}
    found = {request: progress.get(request.id, Progress()) for request in replay_requests.pending(settings)}
    return {request: one for request, one in found.items() if not one.is_complete}


def problems(settings: Settings, owed: Mapping[replay_requests.Request, Progress]) -> list[str]:
    """One sentence for each obstacle. None at a site that is not active, whose replays depend on the other site."""
    if settings.far and site.load(settings.site_state).mode is not site.Mode.ACTIVE:
        return []
    seats_by_obstacle: dict[str, set[str]] = {}
    for request, progress in owed.items():
        seats_by_obstacle.setdefault(progress.obstacle, set()).add(request.seat)
    return [
        f"A replay for {', '.join(sorted(seats))} is open, so accepted mail may be missing there. {obstacle}"
        for obstacle, seats in seats_by_obstacle.items()
    ]
