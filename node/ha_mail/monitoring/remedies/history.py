"""What the remedies keep on disk: the throttle, counters, the log of acts and the evidence."""

import json
import os
import pathlib
from collections.abc import Collection

from ha_mail import files, log

LIMIT, WINDOW_SECONDS = 2, 3600
OUTCOMES = ("repaired", "failed", "reported")
EVIDENCE_FILES = 50


class History:
    """Times are seconds since the epoch. Methods that write raise OSError."""

    def __init__(self, directory: pathlib.Path, remedies: list[str], now: float) -> None:
        self._directory, self._remedies = directory, remedies
        self._file = directory / "remedies.json"
        self._attempts: dict[str, list[float]] = {}
        self._outcomes: dict[str, tuple[int, float]] = {}  # "REMEDY OUTCOME": count, last time
        self.pending: dict[str, str] = {}  # the act that has no outcome yet
        self.drained = False
        self._damaged_at = 0.0
        try:
            saved = json.loads(self._file.read_bytes())
            self._attempts = {name: [float(at) for at in times] for name, times in saved["attempts"].items()}
            self._outcomes = {key: (int(count), float(at)) for key, (count, at) in saved["outcomes"].items()}
            self.pending = {key: str(saved["pending"][key]) for key in ("remedy", "evidence") if saved["pending"]}
            self.drained, self._damaged_at = (bool(saved["drained"]), float(saved["damaged_at"]))
        except FileNotFoundError:
            pass
        except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
            log.error(f"{self._file}: found {error!r}, expected past remedies. None is applied for an hour.")
            self._damaged_at = now

    def save(self) -> None:
        """Write the state so that it survives a power cut."""
        state = {
            "attempts": self._attempts,
            "outcomes": self._outcomes,
            "pending": self.pending,
            "drained": self.drained,
            "damaged_at": self._damaged_at,
        }
        files.replace(str(self._file), json.dumps(state), durable=True)

    def allows(self, throttle: str, now: float) -> bool:
        """Whether the limit permits another attempt."""
        # After the clock was set back, attempts count for one more hour, not until it has caught up.
        self._damaged_at = min(self._damaged_at, now)
        recent = [min(at, now) for at in self._attempts.get(throttle, []) if now - at < WINDOW_SECONDS]
        self._attempts[throttle] = recent
        return len(recent) < LIMIT and now - self._damaged_at >= WINDOW_SECONDS

    def save_evidence(self, remedy: str, text: str, now: float) -> pathlib.Path:
        """Store a text for root only, because log lines name users."""
        folder = self._directory / "evidence"
        folder.mkdir(mode=0o700, exist_ok=True)
        for old in sorted(folder.iterdir(), reverse=True)[EVIDENCE_FILES - 1 :]:
            old.unlink()
        path = folder / f"{now:.0f}-{remedy}.txt"
        with path.open("w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        return path

    def begin(self, remedy: str, throttle: str, evidence: str, now: float) -> None:
        """Count an attempt before it is made, so that a crash cannot evade the limit."""
        self._attempts.setdefault(throttle, []).append(now)
        self.pending = {"remedy": remedy, "evidence": evidence}
        try:
            self.save()
        except OSError:
            self._attempts[throttle].pop()
            self.pending = {}
            raise

    def finish(self, outcome: str, now: float) -> None:
        """Record how the pending act ended."""
        act, self.pending = self.pending, {}
        key = f"{act['remedy']} {outcome}"
        self._outcomes[key] = (self._outcomes.get(key, (0, 0))[0] + 1, now)
        (log.error if outcome == "failed" else log.notice)(f"Remedy {key}: {act['evidence']}")
        self.save()
        with (self._directory / "remedies.jsonl").open("a", encoding="ascii") as file:
            file.write(json.dumps({"time": now, "outcome": outcome, **act}) + "\n")

    def metrics(self, exhausted: Collection[str]) -> str:
        """A text file for the node exporter. Counters start at 0, or increase() would miss the first act."""
        series = {
            f'{{remedy="{remedy}",outcome="{outcome}"}}': self._outcomes.get(f"{remedy} {outcome}", (0, 0))
            for remedy in self._remedies
            for outcome in OUTCOMES
        }
        lines = [
            "# HELP ha_mail_remedies_total Automatic remedies.",
            "# TYPE ha_mail_remedies_total counter",
            *(f"ha_mail_remedies_total{labels} {count}" for labels, (count, _) in series.items()),
            "# HELP ha_mail_remedy_last_timestamp_seconds When a remedy last had this outcome.",
            "# TYPE ha_mail_remedy_last_timestamp_seconds gauge",
            *(f"ha_mail_remedy_last_timestamp_seconds{labels} {at}" for labels, (count, at) in series.items() if count),
            "# HELP ha_mail_remedy_exhausted Whether a service still hangs and may not be restarted again.",
            "# TYPE ha_mail_remedy_exhausted gauge",
            *(f'ha_mail_remedy_exhausted{{remedy="{remedy}"}} {remedy in exhausted:d}' for remedy in self._remedies),
            "# HELP ha_mail_remedy_drained Whether a remedy has drained this node.",
            "# TYPE ha_mail_remedy_drained gauge",
            f"ha_mail_remedy_drained {self.drained:d}",
        ]
        return "\n".join(lines) + "\n"
