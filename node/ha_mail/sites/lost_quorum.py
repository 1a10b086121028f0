"""`site recover`: for mail.ha.recover_quorum, when the other site is lost together with most nodes of this one.

It is a forced switch followed by a removal, among the survivors. The playbook restores the database between the two, and
serves the seats, so they are separate steps. Each one can be repeated.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Callable, Collection

from ha_mail import Problem
from ha_mail.sites import removal, rules, switch
from ha_mail.sites.api import Nodes
from ha_mail.sites.permission import remembered
from ha_mail.sites.record import Phase, newest
from ha_mail.sites.settings import Settings
from ha_mail.sites.store import Store

STEPS = PREVIEW, OPEN, REMOVE = "preview", "open", "remove"
ANSWER_SECONDS = 30.0


def _among_survivors(settings: Settings, lost: Collection[str]) -> Settings:
    def surviving(nodes: dict[str, str]) -> dict[str, str]:
        return {name: address for name, address in nodes.items() if name not in lost}

    own = settings.own
    return dataclasses.replace(
        settings,
        own=dataclasses.replace(own, mailservers=surviving(own.mailservers), databases=surviving(own.databases)),
    )


def _read_statuses(settings: Settings) -> rules.Statuses:
    """Raises Problem unless the other site is silent, and each survivor answers."""
    own, other, nodes = settings.own, settings.other, Nodes(settings)
    statuses = nodes.statuses()
    running = [name for name in other.nodes if name in statuses]
    if running or Store.of_site(settings, other).try_read():
        raise Problem(
            f"Found {', '.join(running) or 'the etcd'} of {other.name} running, expected no answer from a lost site. "
            f"See what it has: mail.ha.switch_site -e to={other.name} --check, with its inventory. To do without it, "
            "switch it off."
        )

    def silent() -> list[str]:
        statuses.update(nodes.statuses(rules.silent(own, statuses)))
        return rules.silent(own, statuses)

    if left := switch.wait_for(silent, ANSWER_SECONDS):
        raise Problem(
            f"Found no site agent on {', '.join(left)}, expected one on each survivor. See "
            '"journalctl -u ha-mail-site" there, and start it.'
        )
    return statuses


def _describe(settings: Settings, statuses: rules.Statuses) -> list[str]:
    """Needs no quorum. `settings` has the lost nodes too, because what they held for the other site is missing."""
    own, other = settings.own, settings.other
    shared = Store.of_witness(settings).try_read() if settings.witness else None
    record = remembered(settings)
    if record and record.alone and record.site == own.name:
        return [f"{other.name} has been given up already."]
    record = newest(record, shared.record if shared else None)
    lines = [f"{other.name} is given up, and {own.name} goes on alone. Nothing is deleted there."]
    # A takeover that the witness has allowed stays unfinished without a quorum.
    is_promoting = bool(record and record.site == own.name and record.phase is Phase.PROMOTING)
    if record and record.site == own.name and not is_promoting:
        lines += [
            f"  {own.name} was last recorded as the active site. The queues of {other.name} are delivered from their "
            "surviving copies; other systems may get such mail twice.",
            f"  MAY BE LOST: mail that waited at {other.name}, if it had no copy here, or had it on a lost node.",
            f"  MAY BE LOST: all that {other.name} received, if it was made the active site unseen, or has not been "
            "rejoined since it was.",
        ]
    else:
        # The record of a promotion no longer says whether this site was the standby.
        as_standby = (True, False) if is_promoting else (bool(record and record.standby),)
        losses = [line for flag in as_standby for line in rules.losses(own, other, statuses, time.time(), flag)]
        lines.append(f"  {own.name} was NOT the active site. It becomes that, and lacks this besides what follows:")
        lines += [f"  {line}" for line in dict.fromkeys(losses)]
    if settings.witness:
        lines.append(
            f"  Keep {other.name} off for {removal.OFF_MINUTES} minutes: until then it could take over with the witness."
        )
    return lines


def _open(settings: Settings) -> bool:
    """Make this the active site. The daemons finish that as soon as a database leads."""
    local = Store.of_site(settings, settings.own)
    if switch.wait_for(lambda: [] if local.try_read() else ["etcd"], ANSWER_SECONDS):
        raise Problem(f'The etcd of {settings.own.name} has no quorum, expected one. See "journalctl -u etcd".')
    if removal.is_alone(settings):
        return False
    # Without its quorum, etcd has missed what the daemons heard from the other places.
    if known := remembered(settings):
        local.advance(local.read(), known)
    forced = switch.Switch(settings, settings.own.name, switch.Options(force=True, wait=False), lambda _line: None)
    forced.run()
    return forced.changed


def run(settings: Settings, step: str, lost: Collection[str], show: Callable[[str], None]) -> bool:
    """Whether anything was changed. Raises Problem or EtcdError."""
    survivors = _among_survivors(settings, lost)
    if step == REMOVE:
        other = settings.other.name
        remove = removal.Removal(survivors, other, removal.Options(confirm=other), lambda _line: None)
        remove.run()
        return remove.changed
    statuses = _read_statuses(survivors)
    if step == OPEN:
        return _open(survivors)
    for line in _describe(settings, statuses):
        show(line)
    return False
