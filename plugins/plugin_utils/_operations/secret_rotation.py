# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of a rotation, which is the file `rotation` and the secrets themselves. The wiring reads both.

While two values of a secret are accepted, the other one is NAME.next or NAME.previous. A step is written down before
any file changes, so the next call completes one that was interrupted.
"""

from __future__ import annotations

import dataclasses
import datetime
import json
import os
import pathlib
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.mail.ha.plugins.filter.public_keys import archive_public_key
from ansible_collections.mail.ha.plugins.module_utils._node_programs.releases import sync
from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from ansible_collections.mail.ha.plugins.plugin_utils._operations.secrets_table import (
    BY_NAME,
    DONE,
    PLANNED,
    PREPARED,
    RETIRED,
    SWITCHED,
    Secret,
)

STATE_FILE = 'rotation'
FORMER_ARCHIVE_KEYS = 'archive_former_keys'
# A path and its new content; None deletes it.
Change = tuple[pathlib.Path, str | None]


def _password() -> str:
    return secret_files.new_password(32)


def _beside(path: pathlib.Path, suffix: str) -> pathlib.Path:
    return path.with_name(f'{path.name}.{suffix}')


def _read(path: pathlib.Path) -> str:
    return secret_files.read(str(path))


def _date(seconds: float) -> str:
    return f'{datetime.datetime.fromtimestamp(seconds, datetime.UTC):%Y-%m-%d %H:%M} UTC'


@dataclasses.dataclass(frozen=True)
class Site:
    """Which files the inventory uses."""

    directory: pathlib.Path
    authority: pathlib.Path
    dkim_selectors: Sequence[str]
    srs_generation: int
    service_key_number: int
    service_key_type: str
    encrypted: bool

    def files(self, secret: Secret) -> list[pathlib.Path]:
        """Those of a secret, the one in use first."""
        if secret.name == 'ca':
            return [self.authority / 'ca.key', self.authority / 'ca.crt']
        names = {
            'dkim': [f'dkim/{selector}' for selector in self.dkim_selectors],
            'srs': [f'srs/{self.srs_generation + offset}' for offset in (0, 1, -1)],
            'service_key': [f'acme/service-{self.service_key_number + offset}.key' for offset in (0, 1)],
        }
        return [self.directory / name for name in names.get(secret.name, [secret.path])]

    def changes(self, secret: Secret, phase: str, now: float) -> Iterator[Change]:
        """What entering a phase does to the files."""
        paths = self.files(secret)
        if secret.name == 'dkim':
            # rspamd signs with the first key that DNS shows, so it moves to another selector and back by itself.
            chosen = {PREPARED: paths[1:], SWITCHED: paths[:1]}.get(phase, [])
            yield from ((path, secret_files.new_rsa_key()) for path in chosen)
        elif secret.name == 'srs':
            yield from _shift(paths, phase, _password)
        elif secret.name == 'service_key':
            is_ecdsa = self.service_key_type == 'ecdsa'
            yield from _shift(paths, phase, secret_files.new_private_key if is_ecdsa else secret_files.new_rsa_key)
        elif secret.name != 'web_keys':
            yield from self._swap(secret, paths, phase, now)

    def _swap(self, secret: Secret, paths: list[pathlib.Path], phase: str, now: float) -> Iterator[Change]:
        fresh = secret_files.new_private_key if secret.name in ('ca', 'acme_account') else _password
        if phase == PREPARED:
            # Role certificates makes the certificate for the CA's key.
            yield from [(_beside(paths[0], 'next'), fresh()), *((_beside(path, 'next'), None) for path in paths[1:])]
        for path in paths if phase == SWITCHED else ():
            yield _beside(path, 'previous'), _read(path)
            yield path, _read(_beside(path, 'next')) if PREPARED in secret.phases else fresh()
            yield _beside(path, 'next'), None
        if phase == SWITCHED and secret.name == 'archive':
            former = self.directory / FORMER_ARCHIVE_KEYS
            keys = [archive_public_key(_read(paths[0])), *([_read(former)] if former.exists() else [])]
            yield former, ','.join(keys)
        if phase == DONE and secret.name == 'backup_archive':
            # A copy of a repository that was offline still needs it.
            stamp = f'{datetime.datetime.fromtimestamp(now, datetime.UTC):%Y%m%dT%H%M%SZ}'
            yield _beside(paths[0], f'until-{stamp}'), _read(_beside(paths[0], 'previous'))
        if phase in (RETIRED, DONE):
            yield from ((_beside(path, 'previous'), None) for path in paths)


def _shift(paths: list[pathlib.Path], phase: str, fresh: Callable[[], str]) -> list[Change]:
    """For a current, a next and perhaps a previous secret. Whoever had the current one had the next too."""
    current, following, *previous = paths
    if phase == PREPARED:
        return [(following, fresh())]
    if phase == SWITCHED:
        return [*((path, _read(current)) for path in previous), (current, _read(following)), (following, fresh())]
    return [(path, fresh()) for path in previous] if phase == RETIRED else []


class Rotation:
    """For one process at a time, which the cluster lock ensures."""

    def __init__(self, site: Site) -> None:
        self._site, self._path = site, site.directory / STATE_FILE
        try:
            state = json.loads(_read(self._path)) if self._path.exists() else {'secrets': {}, 'pending': []}
            # By name: `phase`, `since` when, the `holds` that keep it there, perhaps `ready_at` and `again`.
            self.secrets: dict[str, dict[str, Any]] = {BY_NAME[name].name: e for name, e in state['secrets'].items()}
            self._pending: list[list[str]] = state['pending']
        except (ValueError, KeyError, TypeError, AttributeError):
            raise AnsibleError(f"'{self._path}' is damaged, expected the state of a rotation. Restore it.") from None

    @property
    def phases(self) -> dict[str, str]:
        """Of the secrets that are not done."""
        return {name: entry['phase'] for name, entry in self.secrets.items() if entry['phase'] != DONE}

    @property
    def is_interrupted(self) -> bool:
        """Whether a secret has entered a phase and waits for nothing, so that some nodes may lack that phase."""
        return any(phase != PLANNED and not self.secrets[name]['holds'] for name, phase in self.phases.items())

    def add(self, names: Collection[str], now: float, again: bool = False) -> None:
        """Plan secrets. Without ``again``, those that this rotation has begun or done are not replaced twice."""
        for name in names:
            if name not in self.secrets or (again and self.secrets[name]['phase'] == DONE):
                self.secrets[name] = {'phase': PLANNED, 'since': now, 'holds': []}
            elif again and self.secrets[name]['phase'] != PLANNED:
                # Its new value is as well known as the old one.
                self.secrets[name]['again'] = True

    def clear_holds(self) -> None:
        """Before the sites are asked again."""
        for entry in self.secrets.values():
            entry['holds'] = []

    def hold(self, name: str, reason: str, first: bool = False) -> None:
        """Keep a secret in its phase. Only the first reason is shown, because later steps may depend on it."""
        entry = self.secrets[name]
        entry['holds'] = [reason, *entry['holds']] if first else [*entry['holds'], reason]
        entry.pop('ready_at', None)

    def delay(self, name: str, reason: str, seconds: float, now: float) -> None:
        """Keep it there until so long after the first such call without a hold in between."""
        entry = self.secrets[name]
        if now < entry.setdefault('ready_at', now + seconds):
            entry['holds'].append(f'{reason} Wait until {_date(entry["ready_at"] + 60)}.')

    def advance(self, now: float) -> bool:
        """Take each secret without a hold to its next phase. Returns whether one has to be applied."""
        changes: list[Change] = []
        has_work = False
        for name, phase in self.phases.items():
            if not self.secrets[name]['holds']:
                order = (PLANNED, *BY_NAME[name].phases, DONE)
                following = order[order.index(phase) + 1]
                changes += self._site.changes(BY_NAME[name], following, now)
                again = self.secrets[name].get('again', False)
                if again and following == DONE:
                    following, again = PLANNED, False
                self.secrets[name] = {'phase': following, 'since': now, 'holds': [], 'again': again}
                has_work = has_work or following != DONE
        self.save(changes)
        return has_work

    def save(self, changes: Sequence[Change] = ()) -> None:
        """Store the state, and change files with it: all of them, now or in the next call."""
        self._complete()
        for path, content in changes:
            staged = path.with_name(f'.{path.name}.staged')
            if content is not None:
                self._write(staged, content, like=path)
            self._pending.append([str(path), '' if content is None else str(staged)])
        if self._pending:
            self._write_state()
            self._complete()
        if self.secrets:
            self._write_state()

    def finish(self) -> None:
        """Forget a rotation that has nothing left to do."""
        if not self.phases:
            self._path.unlink(missing_ok=True)

    def report(self) -> list[str]:
        """A line for each secret."""
        return [
            f'{name}: replaced, {_date(entry["since"])}'
            if entry['phase'] == DONE
            else f'{name}: {entry["phase"]}. {"".join(entry["holds"][:1])}'.strip()
            for name, entry in self.secrets.items()
        ]

    def _complete(self) -> None:
        for target, staged in self._pending:
            if not staged:
                pathlib.Path(target).unlink(missing_ok=True)
            elif os.path.exists(staged):
                os.replace(staged, target)
            sync(pathlib.Path(target).parent)
        if self._pending:
            self._pending = []
            self._write_state()

    def _write_state(self) -> None:
        staged = self._path.with_name(f'.{STATE_FILE}.staged')
        self._write(staged, json.dumps({'secrets': self.secrets, 'pending': self._pending}), like=self._path)
        staged.replace(self._path)
        sync(self._path.parent)

    def _write(self, path: pathlib.Path, content: str, like: pathlib.Path) -> None:
        """Encrypted if the secret that it belongs to is. Mail clients need the CA's certificate as it is."""
        original = like.with_name(like.name.removesuffix('.next').removesuffix('.previous').partition('.until-')[0])
        is_public = original.name == 'ca.crt'
        encrypted = secret_files.is_encrypted_file(str(original)) or (self._site.encrypted and not is_public)
        path.unlink(missing_ok=True)
        secret_files.store(str(path), content, encrypted=encrypted)
        if is_public:
            path.chmod(0o644)
        sync(path.parent)
