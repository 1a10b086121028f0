# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the files of an account import on the control node, and have the module write them."""

from __future__ import annotations

import base64
import json
import pathlib
import zlib
from collections.abc import Iterable
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.module_utils._directory import addresses, spelling
from ansible_collections.mail.ha.plugins.plugin_utils._account_import import entries, formats, hashes, tables, values
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain

SHOWN_NAMES = 200


def _options(arguments: dict[str, Any]) -> formats.Options:
    domain, unit, scheme = (
        str(arguments.get(name) or '').strip() for name in ('domain', 'quota_unit', 'password_scheme')
    )
    options = formats.Options(spelling.domain_name(domain), values.unit(unit), scheme.strip('{}').upper())
    if domain and (problems := addresses.check_domain(options.domain)):
        raise AnsibleActionFail(f'domain: {problems[0]}.')
    if unit and not options.quota_unit:
        raise AnsibleActionFail(f'quota_unit: found {unit!r}, expected one of {", ".join(values.UNITS)}.')
    if scheme and options.password_scheme.partition('.')[0] not in hashes.SCHEMES:
        raise AnsibleActionFail(
            f'password_scheme: found {scheme!r}, expected one of {", ".join(sorted(hashes.SCHEMES))}.'
        )
    return options


def _paths(given: Any) -> list[pathlib.Path]:
    names = given if isinstance(given, list) else [given] if pathlib.Path(given or '.').exists() else given.split(',')
    return [pathlib.Path(name.strip()).expanduser() for name in names if name and name.strip()]


def _read(paths: list[pathlib.Path], options: formats.Options) -> formats.Result:
    result, has_distinct_names = formats.Result(), len({path.name for path in paths}) == len(paths)
    for path in paths:
        try:
            with path.open('rb') as file:
                content = file.read(tables.MAX_BYTES + 1)
        except OSError as error:
            result.errors.append(f'{path.absolute()}: {error.strerror}, expected a file on the control node.')
            continue
        if len(content) > tables.MAX_BYTES:
            result.errors.append(f'{path}: found over 200 MB, expected at most that; split the file.')
        else:
            formats.read(path.name if has_distinct_names else str(path), content, options, result)
    if not result.rows and not result.errors:
        result.errors.append('file: found no rows, expected a list of accounts or aliases; name it with -e file=PATH.')
    return result


def _section(title: str, lines: Iterable[str], limit: int | None = SHOWN_NAMES) -> list[str]:
    found = list(lines)
    more = [f'and {len(found) - limit} more; --diff shows all changes'] if limit and found[limit:] else []
    return [f'{title}: {len(found)}', *(f'  {line}' for line in found[:limit] + more)]


def _text(outcome: dict[str, Any], notes: list[str], only_look: bool) -> str:
    added, changed = ('Would be added', 'Would be changed') if only_look else ('Added', 'Changed')
    lines = [
        *_section(added, outcome['added']),
        *_section(
            changed,
            (f'{name}: {", ".join(keys) or "the origin of its password"}' for name, keys in outcome['updated'].items()),
        ),
        *_section('Skipped', (f'{name}: {reason}' for name, reason in outcome['skipped_entries'].items()), None),
        f'Taken as passwords in clear: {len(outcome["in_clear"])}',
    ]
    if outcome['shared']:
        lines += _section('Same password as another account; check that it is no placeholder', outcome['shared'], None)
    for scheme, names in outcome['weak'].items():
        title = 'Locked, so no password works' if scheme == 'locked' else f'Weak hashes ({scheme}), which keep working'
        lines += _section(title, names, None)
    return '\n'.join(lines + notes)


class ActionModule(ActionBase):
    """See the documentation of the module."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """The module runs also if the files have errors, to add those that only the directory shows."""
        result, arguments = super().run(tmp, task_vars), plain(self._task.args)
        found = _read(_paths(arguments.get('files') or ''), _options(arguments))
        inventory = {
            kind: spelling.canonical((arguments.get('inventory') or {}).get(kind) or [])
            for kind in ('domains', 'accounts', 'aliases')
        }
        given = entries.combine(found, inventory)
        outcome: dict[str, Any] = {}
        if given['accounts'] or given['aliases'] or not found.errors:
            packed = zlib.compress(
                json.dumps({**given, 'has_errors': bool(found.errors), 'with_diff': bool(self._task.diff)}).encode(), 1
            )
            module_arguments = {
                'connection': arguments.get('connection', {}),
                'entries': base64.b64encode(packed).decode(),
            }
            outcome = self._execute_module('mail.ha.mail_account_import', module_arguments, task_vars=task_vars)
        if found.errors or 'errors' in outcome:
            errors = found.errors + outcome.get('errors', []) + ([outcome['msg']] if outcome.get('failed') else [])
            return {**result, 'failed': True, 'errors': errors, 'msg': '\n'.join([*errors, 'Nothing was written.'])}
        if not outcome.get('failed'):
            outcome['weak'] = entries.weak(given['accounts'])
            outcome['in_clear'], outcome['shared'] = entries.in_clear(given['accounts'])
            outcome['text'] = _text(outcome, found.notes, self._task.check_mode)
        return {**result, **outcome}
