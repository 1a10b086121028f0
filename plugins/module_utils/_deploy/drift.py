# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decides from a node's records which roles site.yml has to apply."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from ansible_collections.mail.ha.plugins.module_utils._deploy import (
    commands,
    files,
    prerequisites,
    programs,
    record,
    units,
)

PROBE_TIMEOUT_SECONDS = 20


def find(directory: Path, inputs: Mapping[str, str], known: Mapping[str, str]) -> dict[str, str]:
    """The roles to apply, each with one reason. `inputs` has each role's checksum, `known` the reasons found so far."""
    records = {role: record.read(directory / f'{role}.json') for role in inputs}
    reasons = {
        role: known.get(role) or ('its settings have changed' if recorded.completed else 'no complete run is recorded')
        for role, recorded in records.items()
        if role in known or recorded.completed != inputs[role]
    }
    reasons.update(_drifted({role: recorded for role, recorded in records.items() if role not in reasons}))
    for writer in list(reasons):
        written = records[writer].written_paths()
        for role, recorded in records.items():
            for name, unit in recorded.units.items():
                if role not in reasons and units.matches(written, unit['restart_on'] + unit['reload_on']):
                    reasons[role] = f'{name} reads a file of role {writer}'
    return reasons


def reconfigured(directory: Path, inputs: Mapping[str, str], shared: Mapping[str, str]) -> dict[str, list[str] | None]:
    """The roles whose settings or code are new, each with the shared settings among them; None without a last run."""
    records = {role: record.read(directory / f'{role}.json') for role in inputs}
    return {
        role: [name for name in shared if recorded.shared.get(name) != shared[name]] if recorded.shared else None
        for role, recorded in records.items()
        if recorded.last_inputs != inputs[role]
    }


def note_shared(directory: Path, role: str, shared: Mapping[str, str]) -> None:
    """For a role that is up to date, and so does not depend on the shared settings that have changed."""
    path = directory / f'{role}.json'
    record.write(path, dataclasses.replace(record.read(path), shared=dict(shared)))


def begin(directory: Path, role: str, is_rolled_back: bool = False) -> None:
    """Forget a role's entries before it is applied, because it may no longer have some of them."""
    path = directory / f'{role}.json'
    recorded = record.read(path)
    kept = record.Record(former_paths=recorded.written_paths(), due=recorded.due, shared=recorded.shared)
    record.write(path, kept if is_rolled_back else dataclasses.replace(kept, last_inputs=recorded.last_inputs))


def complete(directory: Path, role: str, inputs: str, shared: Mapping[str, str] | None = None) -> None:
    """Note that a role was applied with these inputs."""
    path = directory / f'{role}.json'
    recorded = record.read(path)
    recorded.watch = {pattern: files.fingerprint(pattern) for pattern in recorded.watch}
    recorded.former_paths = []
    recorded.completed, recorded.last_inputs, recorded.shared = inputs, inputs, dict(shared or {})
    record.write(path, recorded)


def _succeeds(probe: str) -> bool:
    try:
        return commands.run('sh', '-c', probe, timeout_seconds=PROBE_TIMEOUT_SECONDS).returncode == 0
    except subprocess.TimeoutExpired:
        return False


def _drifted(records: Mapping[str, record.Record]) -> dict[str, str]:
    packages = prerequisites.installed_packages() if any(recorded.packages for recorded in records.values()) else {}
    status = units.read(name for recorded in records.values() for name in recorded.units)
    installed = programs.Installed()
    probes = [probe for recorded in records.values() for probe in recorded.probes]
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        passed = dict(zip(probes, pool.map(_succeeds, probes), strict=True))

    def reasons(recorded: record.Record) -> Iterator[str]:
        for kind, entries in prerequisites.missing(vars(recorded), packages).items():
            yield (
                f'package {entries[0]} is missing'
                if kind == 'packages'
                else f'{kind[:-1]} {entries[0]["name"]} differs'
            )
        for name in installed.outdated(recorded.programs):
            yield f'program {name} differs'
        for path, entry in recorded.files.items():
            for what in files.differences(entry):
                yield f'{path} differs in {what}'
        for pattern, fingerprint in recorded.watch.items():
            if files.fingerprint(pattern) != fingerprint:
                yield f'{pattern} has changed'
        for name, entry in recorded.units.items():
            for verb in units.verbs(entry, status[name], recorded.due):
                yield f'{name} needs "systemctl {verb}"'
            if entry['state'] == 'started' and status[name].active == 'activating':
                yield f'{name} is still starting, or keeps restarting'
            if entry['state'] != 'stopped' and status[name].needs_daemon_reload:
                yield f'{name} needs "systemctl daemon-reload"'
        for probe in recorded.probes:
            if not passed[probe]:
                yield f'this probe fails: {" ".join(probe.split())}'

    found = {}
    for role, recorded in records.items():
        try:
            found[role] = next(reasons(recorded), '')
        except OSError as error:
            found[role] = str(error)
    return {role: reason for role, reason in found.items() if reason}
