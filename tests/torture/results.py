"""The files of a run, from which its verdict follows."""

import json
import pathlib

from .exceptions import Record

PROBE_FILE = "probe.jsonl"


class Results:
    """A directory with events.jsonl, history-USER.jsonl and views.json."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory

    def _records(self, pattern: str) -> list[Record]:
        return [
            json.loads(line)
            for file in sorted(self.directory.glob(pattern))
            for line in file.read_text(encoding="utf-8").splitlines()
        ]

    def history(self) -> list[Record]:
        """The operations of all users."""
        return self._records("history-*.jsonl")

    def events(self) -> list[Record]:
        """Faults, recoveries and problems."""
        return self._records("events.jsonl")

    def _records_so_far(self, name: str) -> list[Record]:
        """Of a process that may be writing the last line."""
        return [json.loads(line) for line in (self.directory / name).read_text(encoding="utf-8").split("\n")[:-1]]

    def attempts(self) -> list[Record]:
        """Of the probe in all site rounds."""
        return self._records_so_far(PROBE_FILE)

    def has_stored(self, owner: str) -> bool:
        """Whether a message for a running user was acknowledged."""
        operations = self._records_so_far(f"history-{owner}.jsonl")
        return any(one["op"] in ("deliver", "append") and one["outcome"] == "ok" for one in operations)

    def add_event(self, event: Record) -> None:
        """Append an event."""
        with open(self.directory / "events.jsonl", "a", encoding="utf-8") as file:
            print(json.dumps(event), file=file)

    def views(self) -> dict[str, dict[str, Record]]:
        """The final views of each user; none if the run ended early."""
        return next(iter(self._records("views.json")), {})

    def save_views(self, views: dict[str, dict[str, Record]]) -> None:
        """Replace the final views."""
        (self.directory / "views.json").write_text(json.dumps(views), encoding="utf-8")
