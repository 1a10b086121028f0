# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What somebody wrote and YAML or Jinja take for something else: numbers with a zero before them, and texts with braces.

Nothing of this can be seen in the values, so this is the one rule that reads files: those in which the inventory's variables were found.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import finding

try:
    import jinja2
    import yaml
except ImportError:  # both come with Ansible
    yaml = None  # type: ignore[assignment]

Finding = dict[str, Any]

# YAML 1.1, which Ansible reads: 0101 is 65, and 12:30 is 750 (numbers to the base of 60).
_OCTAL = re.compile(r'[-+]?0[0-7_]*[0-7]')
_SIXTIES = re.compile(r'[-+]?[1-9][0-9_]*(?::[0-5]?[0-9])+')
# Most files have nothing that looks like it, and need not be parsed.
_SUSPECT = re.compile(r'(?<![\w.:\'"-])(?:0[0-7]|[1-9]\d*:[0-5]?\d(?![\w.:])|\d+\.\d*0(?![\w.]))')
_SYNTAX = 'Syntax error in template'


def check_written(data: Mapping[str, Any]) -> list[Finding]:
    """Look for both in the files of the inventory.

    :param data: see :func:`inventory_rules.check_inventory`
    """
    if yaml is None:
        return []
    known: Collection[str] = data['known']
    texts = {
        name
        for name, option in {**data['role_options'], **data['site_options']}.items()
        if option.get('type', 'str') == 'str'
    }
    broken = {item['variable'] for item in data['unreadable'] if item['reason'].startswith(_SYNTAX)}
    result = []
    for path in sorted({place['origin'].rpartition(':')[0] for place in data['defined'].values() if place['origin']}):
        for keys, node in _scalars(path, bool(broken)):
            variable = next(
                (index for index, key in enumerate(keys) if key in known or key.startswith('ansible_')), None
            )
            if variable is None:
                continue
            place, where = _join(keys[variable:]), f'{path}:{node.start_mark.line + 1}'
            if keys[variable] in broken and _is_broken(node.value):
                result.append(
                    finding(
                        place,
                        f'found braces in {where} that begin a template and do not end one',
                        'a text or a template',
                        'write !unsafe before the text if it is meant as it stands, or encrypt it with `ansible-vault encrypt_string`',
                    )
                )
            elif not node.style and keys[-1] != 'key_secret':  # the messages quote the value
                result += _misread(place, node, where, keys[variable] in texts and len(keys) == variable + 1)
    return result


def without_told(unreadable: list[dict[str, str]], told: list[Finding]) -> list[dict[str, str]]:
    """Those of the unreadable variables for which no place was found."""
    places = tuple({re.split(r'[.\[]', item['variable'])[0] for item in told})
    return [item for item in unreadable if not (item['reason'].startswith(_SYNTAX) and item['variable'] in places)]


def _misread(place: str, node: Any, where: str, is_text: bool) -> list[Finding]:
    """What a plain scalar becomes. :param is_text: whether its variable is one"""
    kind, text = node.tag.rpartition(':')[2], node.value
    if kind == 'int' and _OCTAL.fullmatch(text) and int(text.replace('_', ''), 8) != int(text):
        octal = int(text.replace('_', ''), 8)
        return [
            finding(
                place,
                f'{text} in {where} is read as the octal number {octal}',
                'a number without a zero before it',
                f"write {int(text)}, '{text}' in quotes for a text, or {octal} to leave it as it is",
            )
        ]
    if kind == 'int' and _SIXTIES.fullmatch(text):
        return [
            finding(
                place, f'{text} in {where} is read as a number to the base of 60', 'a text in quotes', f"write '{text}'"
            )
        ]
    if kind == 'float' and is_text and str(float(text.replace('_', ''))) != text:
        return [
            finding(
                place,
                f"{text} in {where} is read as the number {float(text.replace('_', ''))}",
                'a text in quotes',
                f"write '{text}'",
            )
        ]
    return []


def _is_broken(text: str) -> bool:
    try:
        jinja2.Environment().parse(text)
    except jinja2.TemplateSyntaxError:
        return True
    return False


def _scalars(path: str, everything: bool) -> Iterator[tuple[list[str], Any]]:
    """``(keys, node)`` of a YAML file; nothing of others, and of those that Ansible itself refuses."""
    try:
        text = Path(path).read_text(encoding='utf-8')
        if everything or _SUSPECT.search(text):
            yield from _walk(yaml.compose(text, Loader=getattr(yaml, 'CSafeLoader', yaml.SafeLoader)), [])
    except (OSError, UnicodeDecodeError, yaml.YAMLError):
        return


def _walk(node: Any, keys: list[str]) -> Iterator[tuple[list[str], Any]]:
    if isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            yield from _walk(value, [*keys, str(key.value)])
    elif isinstance(node, yaml.SequenceNode):
        for index, value in enumerate(node.value):
            inside = value.value if isinstance(value, yaml.MappingNode) else []
            name = next((f' ({item.value})' for key, item in inside if key.value in ('name', 'address')), '')
            yield from _walk(value, [*keys, f'[{index}]{name}'])
    elif isinstance(node, yaml.ScalarNode) and node.tag not in ('!unsafe', '!vault'):
        yield keys, node


def _join(keys: list[str]) -> str:
    """``['mail_seats', '[0]', 'vrid']`` -> ``mail_seats[0].vrid``."""
    return '.'.join(keys).replace('.[', '[')
