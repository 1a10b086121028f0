# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a --limit, tags or an inventory with which Ansible would skip a playbook's work and exit with 0."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import enumerate_names, nearest, show
from ansible_collections.mail.ha.plugins.plugin_utils._startup import installation, playbook_files
from ansible_collections.mail.ha.plugins.plugin_utils._startup.playbook_files import Playbook, Step

_SPECIAL_TAGS = {'all', 'always', 'never', 'tagged', 'untagged'}
# A limit may name these on a site that does not have them.
_OPTIONAL_GROUPS = ('backups', 'firewalls', 'monitors', 'witnesses')
_WITHOUT_INVENTORY = ('new-site', 'lab-down')
# The inventory check ignores limits and tags, and the other two consist of guards, which run under any tags.
_GUARDS = ('check-inventory', 'check-limit', 'check-release')


@dataclasses.dataclass(frozen=True)
class Selection:
    """The hosts and tags of a run."""

    groups: Mapping[str, Sequence[str]]
    limit: Collection[str] | None = None  # the hosts that --limit leaves
    tags: frozenset[str] = frozenset({'all'})
    skip_tags: frozenset[str] = frozenset()

    def limit_errors(self, patterns: Mapping[str, bool]) -> Iterator[str]:
        """``patterns`` tells for each pattern of --limit whether it matches a host."""
        if not patterns:
            yield 'Found an empty --limit, which would select all hosts, expected names; give some, or leave it out.'
        for pattern, matches in patterns.items():
            if not matches and pattern not in (*self.groups, *_OPTIONAL_GROUPS):
                close = nearest(pattern.lower(), [*self.groups, *self.groups['all'], 'localhost'])
                yield (
                    f'Found {show(pattern)} in --limit, expected a host or group of the inventory'
                    f'{f", such as {close}" if close else ""}; correct it.'
                )

    def tag_errors(self, playbooks: Sequence[Playbook]) -> Iterator[str]:
        """Tags that no playbook of the run has."""
        if any(playbook.has_own_plays for playbook in playbooks) or all(map(_is_guard, playbooks)):
            return
        known = _tags_of(playbooks)
        for tag in sorted(self.tags - known - _SPECIAL_TAGS):
            choices = f'one of {", ".join(sorted(known))}' if known else 'no tags for this playbook'
            yield f'Found --tags {show(tag)}, expected {nearest(tag.lower(), known) or choices}; correct or remove it.'
        # Child runs of site.yml inherit --skip-tags, and tools such as Molecule add tags of their own.
        for tag in sorted(self.skip_tags - known - _SPECIAL_TAGS):
            close = nearest(tag.lower(), known | _tags_of([playbook_files.read('mail.ha.site')]))
            if close not in ('', tag):
                yield f'Found --skip-tags {show(tag)}, expected {close}; correct it.'

    def work_error(self, playbook: Playbook, given: Mapping[str, Any]) -> str:
        """Why this playbook would not do its job, or ''. A site's playbook may skip some of those that it imports."""
        if playbook.has_own_plays:
            return ''
        errors = [next(self._host_errors(name, given), '') for name in playbook.names]
        if all(errors):
            return errors[0]
        if _is_guard(playbook) or (self.tags == {'all'} and not self.skip_tags):
            return ''
        commands = enumerate_names(map(installation.command_name, playbook.names))
        patterns = {step.hosts for step in playbook.steps if self._selects(step)}
        hosts = {host for pattern in patterns for host in self._hosts(pattern)}
        if not hosts:
            return (
                f'Found tags that leave {commands} nothing to do on this site, expected others or none; correct them.'
            )
        return '' if self._within_limit(hosts) else _skipped(f'{commands} with these tags', hosts, 'one')

    def _host_errors(self, name: str, given: Mapping[str, Any]) -> Iterator[str]:
        command, needs = (installation.command_name(name), playbook_files.rules()['hosts'].get(name, {}))
        if not self.groups['all'] and name not in _WITHOUT_INVENTORY:
            yield f"Found no hosts in the inventory, expected a site for {command}; name the site's inventory with -i."
        for pattern in filter(None, [*needs.get('one_of', []), needs.get('all_of')]):
            hosts = self._hosts(pattern)
            if not hosts:
                yield (
                    f'Found no host for "{pattern}" in the inventory, expected one, because {command} works there; '
                    'add one, or name another inventory with -i.'
                )
            elif pattern == needs.get('all_of') and self._within_limit(hosts) != hosts:
                yield _skipped(command, hosts - self._within_limit(hosts), 'all')
            elif not self._within_limit(hosts):
                yield _skipped(command, hosts, 'one')
        if 'host_option' in needs:
            # The play on localhost reports an unknown host.
            hosts = self._hosts(str(given.get(needs['host_option'], 'outside'))) or {'localhost'}
            if not self._within_limit(hosts):
                yield _skipped(command, hosts, 'one')

    def _selects(self, step: Step) -> bool:
        """As Ansible decides, except that steps tagged always are no work unless they are asked for by that tag."""
        tags = step.tags | {'all', 'tagged' if step.tags else 'untagged'}
        wanted = step.tags if 'always' in step.tags else tags
        return bool(wanted & self.tags) and not tags & self.skip_tags

    def _within_limit(self, hosts: set[str]) -> set[str]:
        return hosts if self.limit is None else hosts.intersection(self.limit)

    def _hosts(self, pattern: str) -> set[str]:
        """The hosts that one of our plays may have. Ansible's own matching would warn of each absent group."""
        if '{{' in pattern:
            pattern = ':'.join(re.findall(r"^\{\{ groups\['(\w+)'\]", pattern)) or 'all'
        members = {**self.groups, **{host: [host] for host in (*self.groups['all'], 'localhost')}}
        hosts: set[str] = set()
        for term in pattern.split(':'):
            found = members.get(term.lstrip('!').removesuffix('[0]'), [])[: 1 if term.endswith('[0]') else None]
            hosts = hosts.difference(found) if term.startswith('!') else hosts.union(found)
        return hosts


def _is_guard(playbook: Playbook) -> bool:
    return all(name in _GUARDS for name in playbook.names)


def _tags_of(playbooks: Sequence[Playbook]) -> set[str]:
    return {tag for playbook in playbooks for step in playbook.steps for tag in step.tags} - _SPECIAL_TAGS


def _skipped(command: str, hosts: Collection[str], how_many: str) -> str:
    return (
        f'Found --limit, expected none or a wider one, because {command} would skip the plays on '
        f'{", ".join(sorted(hosts))}; leave it out, or add {f"{how_many} of them" if len(hosts) > 1 else "that host"}.'
    )
