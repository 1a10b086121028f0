"""The spans on disk, one JSON line each: [service, start, end, state, detail], with times since the epoch.

Finished spans are appended to one file. The last span of each service is in another, which is replaced as it grows.
Only observed time is ever written, so whatever a crash or a damaged line loses is unknown.
"""

import json
import math
import os
import pathlib
from collections.abc import Iterable

from ha_mail import files
from ha_mail.monitoring.prober import timeline
from ha_mail.monitoring.prober.timeline import Span

FINISHED, CURRENT = "history.jsonl", "current.jsonl"
History = dict[str, list[Span]]


def _decode(lines: Iterable[str | bytes]) -> History:
    found: History = {}
    for line in lines:
        try:
            fields = json.loads(line)
        except ValueError:
            continue
        match fields:
            case [str(name), int(start) | float(start), int(end) | float(end), "good" | "bad" as state, str(detail)]:
                if 0 <= start < end < math.inf:
                    found.setdefault(name, []).append(Span(start, end, state, detail))
    return found


def _load(*paths: pathlib.Path) -> History:
    return _decode(line for path in paths if path.exists() for line in path.read_bytes().splitlines())


def _flat(history: History) -> History:
    return {name: timeline.flatten(spans) for name, spans in history.items()}


def _lines(history: History, part: slice) -> str:
    return "".join(json.dumps([name, *span]) + "\n" for name, spans in history.items() for span in spans[part])


def read(directory: str) -> History:
    """The flat timeline of each service."""
    # In this order, a span that moves between the files meanwhile is read twice instead of never.
    return _flat(_load(pathlib.Path(directory, CURRENT), pathlib.Path(directory, FINISHED)))


def parse(text: str) -> History:
    """The same, from the content of another monitor's files."""
    return _flat(_decode(text.splitlines()))


def replace(directory: str, history: History) -> None:
    """Replace the finished spans. The prober must not be running."""
    files.replace(os.path.join(directory, FINISHED), _lines(history, slice(None)), durable=True)


class Writer:
    """Keeps spans in memory until they are on disk."""

    def __init__(self, directory: str) -> None:
        self._directory = pathlib.Path(directory)
        self._spans = _load(self._directory / CURRENT)

    def add(self, service: str, spans: list[Span]) -> None:
        """Extend the timeline of a service."""
        self._spans[service] = timeline.join([*self._spans.get(service, []), *spans])

    def save(self) -> None:
        """Write durably. After an OSError, the next call catches up."""
        if finished := _lines(self._spans, slice(-1)):
            with (self._directory / FINISHED).open("a", encoding="ascii") as file:
                # The line break ends a line that a crash has torn.
                file.write("\n" + finished)
                file.flush()
                os.fsync(file.fileno())
            self._spans = {name: spans[-1:] for name, spans in self._spans.items()}
        files.replace(str(self._directory / CURRENT), _lines(self._spans, slice(None)), durable=True)
