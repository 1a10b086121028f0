# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find extra variables that were meant as options but would be ignored.

An unknown name alone is no error, because sites and AWX pass variables of their own. Values may be secrets, so only
those of our options are printed.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import enumerate_names, nearest, show
from ansible_collections.mail.ha.plugins.plugin_utils._startup import installation
from ansible_collections.mail.ha.plugins.plugin_utils._startup.playbook_files import Playbook, rules

# Ansible puts the words of -e that have no "=" into this variable.
_STRAY_WORDS = '_raw_params'
# Any site may use these names, so they count as selectors only if their value names hosts.
_HOST_WORDS = ('host', 'hostname', 'limit', 'machine', 'node', 'only', 'server', 'target')
_ACCOUNT_WORDS = ('email', 'mailbox', 'user')
# What the filter bool understands. It takes anything else for false.
_BOOLEANS = ('true', 'yes', 'on', '1', 'false', 'no', 'off', '0')
_LETTERS_FOR_ONE_TYPO = 4
_LETTERS_FOR_TWO_TYPOS = 9


def _words(name: str) -> list[str]:
    return re.findall(r'[^\W_]+', name.lower())


def _within_edits(first: str, second: str, edits: int) -> bool:
    """An edit adds, removes or replaces a letter, or swaps two adjacent ones."""
    if abs(len(first) - len(second)) > edits:
        return False
    while first and first[:1] == second[:1]:
        first, second = first[1:], second[1:]
    if first == second or not edits:
        return first == second
    rests = [(first[1:], second), (first, second[1:]), (first[1:], second[1:])]
    if first[:2] == second[:2][::-1]:
        rests.append((first[2:], second[2:]))
    return any(_within_edits(*rest, edits - 1) for rest in rests)


def _is_variant(name: str, option: str) -> bool:
    """Whether they differ only in case, separators or a plural."""
    shorter, longer = sorted((''.join(_words(name)), ''.join(_words(option))), key=len)
    return longer in (shorter, f'{shorter}s', f'{shorter}es')


def _is_typo(name: str, option: str) -> bool:
    given, right = ''.join(_words(name)), ''.join(_words(option))
    edits = (len(right) >= _LETTERS_FOR_ONE_TYPO) + (len(right) >= _LETTERS_FOR_TWO_TYPOS)
    is_stutter = re.sub(r'(.)\1', r'\1', given) == right
    return _is_variant(name, option) or is_stutter or given == right[::-1] or _within_edits(given, right, edits)


def _is_partial(name: str, option: str, playbooks: Collection[str]) -> bool:
    """Whether the name lacks the option's first or last words, or differs by words of the playbook's name."""
    prefix = {word for playbook in playbooks for word in _words(playbook)}
    given, right = ([word for word in _words(text) if word not in prefix] for text in (name, option))
    if not given or not right:
        return False
    is_truncated = option.startswith(f'{name.lower()}_')
    return is_truncated or given == right[-len(given) :] or _is_typo(''.join(given), ''.join(right))


def _items(value: Any) -> list[str]:
    parts = value if isinstance(value, list) else [] if value in (None, {}) else str(value).split(',')
    return [str(part).strip() for part in parts if str(part).strip()]


class Options:
    """The extra variables of a run, compared with the options of all its playbooks."""

    def __init__(self, playbooks: Sequence[Playbook], given: Mapping[str, Any], hosts: Collection[str]) -> None:
        """``hosts`` are the names of the inventory's hosts and groups."""
        self._playbooks = playbooks
        self._given = {str(name): value for name, value in given.items()}
        self._hosts = {*hosts, 'localhost'}
        self._names = [name for playbook in playbooks for name in playbook.names]
        self._options = {name: spec for playbook in playbooks for name, spec in playbook.options.items()}
        self._selectors = {name: kind for kind, names in rules()['selectors'].items() for name in names}

    def name_errors(self, site_variables: Callable[[], set[str]], settings: Callable[[], set[str]]) -> Iterator[str]:
        """The arguments return the names that the inventory uses, and those that our roles read; both are slow."""
        if _STRAY_WORDS in self._given:
            yield (
                '-e: found a word without "=", expected NAME=VALUE, JSON or @FILE; write lists without spaces, and '
                'quote other values twice, as in -e "since=\'2 hours ago\'".'
            )
        # AWX gives the variables of a workflow to each of its jobs.
        shared = 'awx_workflow_job_id' in self._given or any(playbook.has_unread_files for playbook in self._playbooks)
        own = {name for playbook in self._playbooks for name in playbook.own_variables}
        for name in sorted(self._given.keys() - self._options.keys() - own):
            if name.startswith(('__', 'ansible_')) or (shared if name in self._selectors else name in settings()):
                continue
            expected = self._near_option(name) or ('' if shared else self._equivalent(name))
            expected = expected or self._near_setting(name, settings())
            if expected and name not in site_variables():
                commands = enumerate_names(map(installation.command_name, self._names))
                yield (
                    f'Found -e {name}, which {commands} would ignore, expected {expected}; correct or remove it. '
                    'If it is a variable of your own, give it a default in the inventory.'
                )

    def _near_option(self, name: str) -> str:
        # Beside node=, mode= is hardly a typo.
        missing = [option for option in self._options if option not in self._given]
        compound = [option for option in self._options if '_' in option]
        candidates = (
            [option for option in self._options if _is_variant(name, option)]
            or [option for option in missing + compound if _is_typo(name, option)]
            or [option for option in missing if _is_partial(name, option, self._names)]
        )
        return f'-e {nearest(name.lower(), candidates, 0)}=' if candidates else ''

    @staticmethod
    def _near_setting(name: str, settings: Collection[str]) -> str:
        """Only for a wrong prefix: the inventory check reports unknown names that have a right one."""
        spelt = '_'.join(_words(name))
        close = nearest(spelt, [setting for setting in settings if _within_edits(spelt, setting, 1)])
        return f'-e {close}=' if close and close.split('_', maxsplit=1)[0] != name.split('_', maxsplit=1)[0] else ''

    def _equivalent(self, name: str) -> str:
        """What these playbooks take instead of another playbook's selector or output format; '' for other names."""
        if re.fullmatch(r'output|((check|show|trace)_\w+_)?format', name):
            formats = [option for option in self._options if option == 'output' or option.endswith('_format')]
            return f'-e {formats[0]}=' if formats and self._given.keys().isdisjoint(formats) else ''
        if not (kind := self._selector_kind(name)):
            return ''
        same_kind = [option for option in self._options if self._selectors.get(option) == kind != 'other']
        if same_kind:
            return ' or '.join(f'-e {option}=' for option in same_kind)
        if kind == 'hosts' and {'site', 'renew-certificates'}.issuperset(self._names):
            return '--limit'
        return f'one of {", ".join(sorted(self._options))}' if self._options else 'no option'

    def _selector_kind(self, name: str) -> str:
        is_about_hosts = all(any(_is_typo(word, known) for known in _HOST_WORDS) for word in _words(name))
        if is_about_hosts and self._hosts.intersection(_items(self._given[name])):
            return 'hosts'
        takes_accounts = not {'address', 'accounts'}.isdisjoint(self._options.keys() - self._given.keys())
        if takes_accounts and any(_is_variant(name, word) for word in _ACCOUNT_WORDS) and '@' in str(self._given[name]):
            return 'accounts'
        return next((kind for selector, kind in self._selectors.items() if _is_variant(name, selector)), '')

    def value_errors(self) -> Iterator[str]:
        """Values that a playbook would silently take for "all", "none" or false."""
        for name in sorted(self._given.keys() & self._options.keys()):
            value, spec = self._given[name], self._options[name]
            is_unanswered_survey = value in ('', None) and 'awx_job_id' in self._given
            # Playbooks check their required options themselves.
            if is_unanswered_survey or spec.get('required') or re.search(r'\{[{%]', str(value)):
                continue
            if name in self._selectors and not _items(value):
                yield f'{name}: found an empty value, expected a selection; give one, or leave the option out.'
            elif spec['type'] == 'bool' and str(value).lower() not in _BOOLEANS:
                yield f'{name}: found {show(value)}, expected true or false; give one of them.'
            elif name in rules()['host_options']:
                for host in sorted(set(_items(value)) - self._hosts):
                    expected = nearest(host.lower(), self._hosts) or 'a host of the inventory'
                    yield f'{name}: found {show(host)}, expected {expected}; correct it.'
