# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether a run may change the nodes with the secrets that it has."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._operations.secrets_table import BY_NAME, PLANNED

SAME, REPLACED = 'same', 'replaced'
MISSING, DIFFERENT, OUTDATED, UNREADABLE = 'missing', 'different', 'outdated', 'unreadable'
_LABELS = {
    MISSING: 'Missing',
    DIFFERENT: 'Different',
    OUTDATED: 'Older than on the nodes',
    UNREADABLE: 'Empty, damaged or without its vault password',
}
# A node that disagrees about these belongs to another site, or has data that only its own key opens.
_UNANIMOUS = ('ca/ca.key', 'ca/ca.crt', 'backup_archive', 'archive')


def with_replacements(states: Mapping[str, str], names: str | Collection[str], only_overlay: bool) -> dict[str, str]:
    """A node's states, with REPLACED for the secrets that the administrator replaces on purpose.

    :param names: mail_secrets_replace: files or folders of mail_secrets_dir, as a list or separated by commas
    :param only_overlay: the run applies only role overlay, to all nodes, which is how a deleted secret of it is replaced
    """
    named = {str(name).strip(' /').lower() for name in (names.split(',') if isinstance(names, str) else names)}
    named.discard('archive')  # its seals could never be verified again
    # No playbook changes these in PostgreSQL, so a generated one would lock out the replicas and the backups.
    named -= {name for name, state in states.items() if name.startswith('postgresql_') and state == MISSING}
    if only_overlay and states.get('overlay') == MISSING:
        named.add('overlay')
    return {
        name: REPLACED if state not in (SAME, UNREADABLE) and named & {name, name.partition('/')[0]} else state
        for name, state in states.items()
    }


def with_rotation(states: Mapping[str, str], phases: Mapping[str, str]) -> dict[str, str]:
    """A node's states, with REPLACED for what differs because the node has not had this phase of a rotation yet."""
    paths = [
        BY_NAME[name].path for name, phase in phases.items() if phase != PLANNED and name not in ('ca', 'web_keys')
    ]
    return {
        name: REPLACED
        if state == DIFFERENT and any(fnmatchcase(name, path) or name.startswith(f'{path}/') for path in paths)
        else state
        for name, state in states.items()
    }


def secrets_refusal(nodes: Mapping[str, Mapping[str, Any]]) -> str:
    """Why the run must stop, or ''. ``nodes`` maps each node that answered to the states of its secrets."""
    problems: dict[str, set[str]] = {state: set() for state in _LABELS}
    affected = set()
    for name in {name for states in nodes.values() for name in states}:
        users = {node: states[name] for node, states in nodes.items() if name in states}
        wrong = {node: state for node, state in users.items() if state in problems}
        # A minority has missed a replacement or was edited by hand, and mail.ha.site repairs that.
        if name in _UNANIMOUS or 2 * len(wrong) >= len(users):
            affected |= set(wrong)
            for state in wrong.values():
                problems[state].add(name)
    if not affected:
        return ''
    found = ' '.join(f'{_LABELS[state]}: {", ".join(sorted(names))}.' for state, names in problems.items() if names)
    return (
        f'The secrets of this run are not those in use on {", ".join(sorted(affected))}, expected the same. {found} '
        "Copy the site's current secrets into mail_secrets_dir, from another administrator or from a backup; git "
        'ignores them by default. To replace one on purpose, run mail.ha.rotate_secrets; for a lost one, read '
        'docs/secrets.md and run mail.ha.site with -e mail_secrets_replace=NAME.'
    )
