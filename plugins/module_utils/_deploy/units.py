# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compares systemd units with their entries, and changes them."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import glob
import os
from collections.abc import Collection, Iterable, Mapping
from pathlib import PurePath
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._deploy import commands
from ansible_collections.mail.ha.plugins.module_utils._operations.unit import RUNNING

Entry = Mapping[str, Any]

_PROPERTIES = (
    'LoadState,ActiveState,SubState,NeedDaemonReload,ReloadResult,'
    'ExecMainStartTimestamp,ActiveEnterTimestamp,StateChangeTimestamp'
)


@dataclasses.dataclass(frozen=True)
class Status:
    """What systemd says about a unit."""

    load: str
    active: str
    enablement: str
    needs_daemon_reload: bool
    # When the running unit last read the files of `restart` and of `reload`, in seconds since the epoch.
    read_at: dict[str, float]
    # The daemon has been started, and is not yet ready.
    starting: bool = False


def read(names: Iterable[str]) -> dict[str, Status]:
    """Ask systemd about all units at once."""
    names = sorted(set(names))
    if not names:
        return {}
    text = commands.output('systemctl', 'show', '--timestamp=us+utc', f'--property={_PROPERTIES}', '--', *names)
    blocks = [dict(line.split('=', 1) for line in block.splitlines()) for block in text.strip().split('\n\n')]
    values = dict(zip(names, blocks, strict=True))
    # Not the property UnitFileState, which systemd caches. The exit code only repeats the states.
    known = [name for name in names if values[name]['LoadState'] != 'not-found']
    states = commands.run('systemctl', 'is-enabled', '--', *known).stdout.split() if known else []
    if len(states) != len(known):
        # systemctl stops at a unit file that it cannot read.
        states = [commands.run('systemctl', 'is-enabled', '--', name).stdout.strip() for name in known]
    enablement = dict(zip(known, states, strict=True))
    return {name: parse(values[name], enablement.get(name) or 'not-found') for name in names}


def parse(values: Mapping[str, str], enablement: str) -> Status:
    """Interpret the properties of one unit."""
    stamps = {}
    if values['ActiveState'] in (*RUNNING, 'activating'):
        # Only a service has a main process.
        stamps['restart'] = values.get('ExecMainStartTimestamp') or values['ActiveEnterTimestamp']
    if values['ActiveState'] in RUNNING:
        # A reload changes the state twice. So does one that fails, although the unit has then read nothing.
        failed = values.get('ReloadResult', 'success') != 'success'
        stamps['reload'] = stamps['restart'] if failed else values['StateChangeTimestamp']
    read_at = {
        verb: datetime.datetime.fromisoformat(' '.join(stamp.split()[1:3]) + '+00:00').timestamp()
        for verb, stamp in stamps.items()
        if stamp
    }
    stale, starting = values['NeedDaemonReload'] == 'yes', values.get('SubState') in ('start', 'start-post')
    return Status(values['LoadState'], values['ActiveState'], enablement, stale, read_at, starting)


def matches(paths: Iterable[str], patterns: Collection[str]) -> bool:
    """Whether a shell pattern matches one of the paths, which need not exist."""
    return any(PurePath(path).match(pattern) for path in paths for pattern in patterns)


def _patterns(entry: Entry, status: Status, verb: str) -> list[str]:
    """The files whose change needs this verb. A starting unit may have read them, and systemd cannot reload it."""
    return [*entry[f'{verb}_on'], *(entry['reload_on'] if status.starting else [])]


def due_after(entry: Entry, status: Status, changing: Collection[str]) -> dict[str, float]:
    """The restart and reload that a change will need, as {'VERB UNIT': time}. Each is due until read_at is later."""
    return {
        f'{verb} {entry["name"]}': read_at
        for verb, read_at in status.read_at.items()
        if matches(changing, _patterns(entry, status, verb))
    }


def _modified_after(patterns: Iterable[str], moment: float) -> bool:
    for path in (path for pattern in patterns for path in glob.glob(pattern)):
        with contextlib.suppress(FileNotFoundError):
            if os.stat(path).st_mtime > moment:
                return True
    return False


def verbs(entry: Entry, status: Status, due: Mapping[str, float]) -> list[str]:
    """The commands of systemctl that the unit needs, in order."""
    needed = []
    masked = status.enablement.startswith('masked')
    if masked and (entry['state'] == 'started' or entry['enabled']):
        needed.append('unmask')
    if entry['enabled'] and (masked or status.enablement in ('disabled', 'enabled-runtime', 'linked', 'not-found')):
        needed.append('enable')
    if entry['enabled'] is False and status.enablement == 'enabled':
        needed.append('disable')
    if entry['state'] == 'stopped':
        return needed + {'inactive': [], 'failed': ['reset-failed']}.get(status.active, ['stop'])
    if entry['state'] == 'started' and status.active not in (*RUNNING, 'activating'):
        # A unit that has hit its start limit would refuse to start.
        return needed + (['reset-failed', 'start'] if status.active == 'failed' else ['start'])
    for verb, read_at in status.read_at.items():
        # Another task of the role may list the unit only to start it, and must not bypass its handlers.
        patterns = _patterns(entry, status, verb)
        responsible = patterns or entry[f'{verb}_handler']
        if responsible and (due.get(f'{verb} {entry["name"]}', 0) >= read_at or _modified_after(patterns, read_at)):
            return [*needed, verb]
    return needed


def execute(verb: str, names: Collection[str], wait: bool = True) -> None:
    """Run one command of systemctl."""
    if verb == 'reset-failed':
        # Fails if systemd has unloaded the unit, which clears the failure too.
        commands.run('systemctl', verb, '--', *names)
        return
    commands.output('systemctl', verb, *([] if wait else ['--no-block']), '--', *names)
    if verb == 'unmask':
        commands.output('systemctl', verb, '--runtime', '--', *names)
    if verb == 'stop':
        execute('reset-failed', names)
