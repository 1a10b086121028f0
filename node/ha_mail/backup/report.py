"""What there is, for people and for Prometheus. Pure functions."""

from __future__ import annotations

import datetime

from ha_mail import metrics
from ha_mail.backup.state import State
from ha_mail.transfer.units import size

# Hours after which something is overdue: two backups were missed, or two nights without a proof.
LATE = {"saved": ("backup of everything", 3), "well_proved": ("proof that backups can be restored", 50)}
LEARNT_LATE = datetime.timedelta(days=1)
# Bytes a second that a restore of everything gives back, until one was made here: docs/measurements.md.
RATE = 2_000_000
KEY = """\
key        nobody has said that a copy of it is kept where neither this host nor the control node burns. Without it nothing comes back. Keep one of
           backup_archive, and write what `printf %s "$(cat COPY)" | sha256sum | cut -c-12` says there into mail_backups.key_kept."""


def short(when: str) -> str:
    """A time as people read it."""
    return f"{datetime.datetime.fromisoformat(when):%Y-%m-%d %H:%M}"


def overdue(
    known: State, now: datetime.datetime, installed: datetime.datetime, idle: datetime.datetime | None = None
) -> list[str]:
    """What is wrong, one sentence each.

    :param installed: before the first backup and the first proof everything has its time, too
    :param idle: when this site was last seen not to be active; nothing was due until then
    """
    found = []
    for name, (what, hours) in LATE.items():
        last = datetime.datetime.fromisoformat(known[name]) if known.get(name) else None
        since = last or installed
        if now - max(since, idle or since) > datetime.timedelta(hours=hours):
            reasons = known.get("run" if name == "saved" else "proof", {}).get("problems", [])
            found.append(
                " ".join(
                    [
                        f"The last {what} is of {f'{last:%Y-%m-%d %H:%M} UTC' if last else 'never'}, expected one of the last {hours} hours.",
                        *reasons[:2],
                    ]
                )
            )
    if failing := known.get("learnt_failing_since"):
        since = datetime.datetime.fromisoformat(failing)
        if now - max(since, idle or since) > LEARNT_LATE:
            found.append(
                f"What the spam filter has learnt is in no backup since {short(failing)} UTC, expected it in each."
            )
    return found


def text(known: State) -> str:
    """A few lines.

    :param known: what state.py keeps; ``archive``: what archive.overview() says; ``key: {given, right}``: of a copy elsewhere, and whether it is this one
    """
    there, run, proof = known["archive"], known.get("run"), known.get("proof")
    lines = [
        f"{len(there['times'])} backups, the first of {there['times'][0]} and the last of {there['times'][-1]} UTC; they take {size(there['bytes'])}"
        if there["times"]
        else f"! {there['problem']}"
        if "problem" in there
        else "no backup yet"
    ]
    if known.get("idle"):
        lines.append(f"idle       this site is {known['idle']}, and only the active site makes backups")
    held = {reason for reasons in known.get("held", {}).values() for reason in reasons[:5]}
    if run:
        new = f", {size(run['new_bytes'])} of {size(run['bytes'])} were new" if "new_bytes" in run else ""
        verdict = "" if run.get("complete", True) else ", INCOMPLETE"
        lines.append(
            f"last run   {short(run['began'])}{verdict}, {run['mailboxes']} mailboxes in {run['seconds']} s{new}"
        )
        lines += [f"  {warning}" for warning in run.get("warnings", []) if warning not in held]
        lines += [f"  ! {problem}" for problem in run["problems"]]
        late = sorted((when, address) for address, when in known.get("mailboxes", {}).items() if when != run["began"])
        lines += [f"  ! {address} was last fetched {short(when)}" for when, address in late[:10]]
        lines += [f"  ! ... and {len(late) - 10} more" for _once in late[10:11]]
    for when, reasons in list(known.get("held", {}).items())[-10:]:
        lines.append(f"held       the last backup before {when[:19]}: {' '.join(reasons[:5])}")
    for name, when in known.get("places", {}).items():
        lines.append(f"{name:10} has what was here {short(when)}")
    if run and "bytes" in run:
        lines.append(
            f"all of it   would come back in about {-(-run['bytes'] // known.get('restore_rate', RATE) // 60):.0f} min"
        )
    if not known["key"]["right"]:
        lines.append(
            f"! mail_backups.key_kept is {known['key']['given']}, which is another key than the archive has"
            if known["key"]["given"]
            else KEY
        )
    if proof:
        lines.append(
            f"last proof {short(proof['began'])}, the directory and {len(proof['mailboxes'])} mailboxes restored and compared in {proof['seconds']} s"
        )
        lines += [f"  ! {problem}" for problem in proof["problems"]]
        lines += [f"  {warning}" for warning in proof.get("warnings", [])]
    return "\n".join(lines)


def prometheus(known: State) -> str:
    """Metrics, for the node exporter's text file collector."""
    gauges = metrics.Gauges("ha_mail_backup")

    def add(name: str, description: str, value: float) -> None:
        gauges.add(name, description, [], {(): value})

    add("count", "Snapshots in the local repository.", len(known["archive"]["times"]))
    add("archive_bytes", "Size of the local repository.", known["archive"]["bytes"])
    for name, key, what in (("saved", "saved", "complete backup"), ("proved", "well_proved", "passed restore test")):
        if known.get(key):
            seconds = datetime.datetime.fromisoformat(known[key]).timestamp()
            add(f"{name}_timestamp_seconds", f"Time of the last {what}.", seconds)
    for name, what in (("run", "backup"), ("proof", "restore test")):
        if known.get(name):
            add(f"{name}_problems", f"Problems of the last {what}.", len(known[name]["problems"]))
            add(f"{name}_seconds", f"Duration of the last {what}.", known[name]["seconds"])
    if known.get("run"):
        add("run_warnings", "Warnings of the last backup.", known["run"].get("warning_count", 0))
    return gauges.text().rstrip("\n")
