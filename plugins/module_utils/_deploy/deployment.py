# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""One call of the module deploy, in an order that the next call can finish from any point."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._deploy import (
    commands,
    files,
    prerequisites,
    previous,
    programs,
    record,
    units,
)
from ansible_collections.mail.ha.plugins.module_utils._node_programs import installation, project, releases


class Deployment:
    """Applies the request of the action plugin. `result` says what was done, also after an error."""

    def __init__(self, request: Mapping[str, Any], check_mode: bool) -> None:
        self._request = request
        self._check_mode = check_mode
        self._record_path = Path(request['record']) if request['record'] else None
        self._record = record.read(self._record_path) if self._record_path else record.Record()
        self._status: dict[str, units.Status] = {}
        self.result: dict[str, Any] = {'paths': [], 'units': {}, 'handlers': [], 'diff': []}

    def run(self) -> None:
        """Apply everything, or nothing if the result has `needs`, which the action plugin has to provide first."""
        request = self._request
        if request['removes'] and not os.path.lexists(request['removes']):
            return
        installed = programs.Installed()
        outdated = installed.outdated(request['programs'])
        if not request['provided'] and (needs := self._needs(installed if outdated else None)):
            self.result['needs'] = needs
            return
        changes = [(entry, found) for entry in request['files'] if (found := files.differences(entry))]
        for entry, _found in changes:
            files.check(entry, self._check_mode)
        self._read_units()
        changing = [path for entry, _found in changes for path in (entry['path'], *files.strays(entry))]
        if self._check_mode:
            # A real run sees from their modification times which launchers were written.
            changing += [str(programs.ROOT / name) for name in outdated]
        due_before = dict(self._record.due)
        self._save_previous([entry for entry, _found in changes])
        self._announce(changing)

        self._run_for_all(
            [entry for entry in request['units'] if entry['state'] == 'stopped'], 'disable', 'stop', 'reset-failed'
        )
        if outdated:
            self._install_programs(installed)
        try:
            self._apply_files(changes)
        except commands.DeployError:
            # A rejected file, and those after it, need no restart.
            self._record.due = due_before
            self._announce(self.result['paths'])
            raise
        self._apply_units([entry for entry in request['units'] if entry['state'] != 'stopped'])

    def _apply_files(self, changes: list[tuple[files.Entry, dict[str, Any]]]) -> None:
        for entry, found in changes:
            diff, paths = files.diff(entry, found), [entry['path'], *files.strays(entry)]
            if not self._check_mode:
                files.apply(entry)
            self.result['diff'] += diff
            self.result['paths'] += paths
            self.result['handlers'] += entry['notify']

    def _needs(self, installed: programs.Installed | None) -> dict[str, Any]:
        packages = prerequisites.installed_packages() if self._request['packages'] else {}
        needs: dict[str, Any] = prerequisites.missing(self._request, packages)
        if 'packages' in needs:
            needs['package_lists'] = not prerequisites.has_package_lists()
        if installed and project.checksum(installed.current[0]) != self._request['version']:
            needs['archive'] = True
        return needs

    def _read_units(self) -> None:
        self._status = units.read(entry['name'] for entry in self._request['units'])

    def _save(self) -> None:
        if self._record_path and not self._check_mode:
            record.write(self._record_path, self._record)

    def _save_previous(self, changing: list[files.Entry]) -> None:
        if not self._record_path or self._check_mode:
            return
        path = previous.path_for(self._record_path)
        if self._request['staged']:
            previous.save(path, changing, self._request['units'], self._status)
        else:
            # What an interrupted rollout has saved no longer describes the last working state.
            path.unlink(missing_ok=True)

    def _announce(self, changing: list[str]) -> None:
        """Record what the changes will need before the first one: a deleted file leaves no modification time."""
        self._record.add(self._request)
        for entry in self._request['units']:
            self._record.due.update(units.due_after(entry, self._status[entry['name']], changing))
        if any(path.startswith(('/etc/systemd/system/', '/run/systemd/system/')) for path in changing):
            self._record.due[record.DAEMON_RELOAD] = 0
        if changing or (self._record_path and self._record != record.read(self._record_path)):
            self._record.completed = ''
        self._save()

    def _install_programs(self, installed: programs.Installed) -> None:
        request = self._request
        new = project.unpack(request['archive']) if request['archive'] else installed.current[0]
        if project.checksum(new) != request['version']:
            raise commands.DeployError('The node programs have changed during this task. Run the playbook again.')
        with contextlib.nullcontext() if self._check_mode else installation.locked(programs.ROOT):
            old, intact = releases.read_current(programs.ROOT)
            plan = installation.plan(programs.ROOT, list(request['programs']), old, new, intact)
            if self._check_mode and request['previewed']:
                plan.restrict(request['programs'])
            diff = installation.diff(programs.ROOT, plan, old, new)
            if not self._check_mode:
                installation.apply(programs.ROOT, plan, new)
        self.result['diff'] += diff
        names = [*(['current'] if plan.switch else []), *plan.write, *plan.remove, *plan.link]
        self.result['paths'] += [str(programs.ROOT / name) for name in names]

    def _apply_units(self, entries: list[units.Entry]) -> None:
        if not self._check_mode:
            if record.DAEMON_RELOAD in self._record.due or any(
                self._status[entry['name']].needs_daemon_reload or self._status[entry['name']].load == 'not-found'
                for entry in entries
            ):
                commands.output('systemctl', 'daemon-reload')
                self._record.due.pop(record.DAEMON_RELOAD, None)
                self._save()
                self._read_units()
            elif self.result['paths']:
                self._read_units()
        self._run_for_all(entries, 'unmask', 'enable', 'disable')
        for entry in entries:
            # One by one, because starting a unit may start the next.
            for verb in ('reset-failed', 'start', 'restart', 'reload'):
                if verb in self._verbs(entry):
                    self._run(verb, [entry['name']], entry['wait'], entry.get(f'{verb}_handler'))
                    if verb != 'reset-failed':
                        break

    def _verbs(self, entry: units.Entry) -> list[str]:
        return units.verbs(entry, self._status[entry['name']], self._record.due)

    def _run_for_all(self, entries: list[units.Entry], *verbs: str) -> None:
        """One command for all units: each `enable` reloads systemd, and a socket would start its service again."""
        for verb in verbs:
            if names := [entry['name'] for entry in entries if verb in self._verbs(entry)]:
                self._run(verb, names)

    def _run(self, verb: str, names: list[str], wait: bool = True, handlers: list[str] | None = None) -> None:
        if handlers:
            self.result['handlers'] += handlers
        elif not self._check_mode:
            units.execute(verb, names, wait)
            self._read_units()
        for name in names:
            self.result['units'].setdefault(name, []).append(verb)
        self.result['diff'].append({'prepared': f'systemctl {verb} {" ".join(names)}\n'})
