# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for what an inventory sets although the playbooks set it too: heeded where the site may decide, refused where it is derived."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import ERROR, WARNING, enumerate_names, finding


def check_overrides(overrides: list[dict], timers: set[str]) -> list[dict]:
    """Find derived variables that the inventory sets, and settings on which hosts do not agree.

    :param overrides: ``[{'variable': str, 'origins': [str], 'everywhere': bool, 'hosts': [str], 'settable': bool, 'inputs': [str],
        'in_playbooks': str, 'differing': [host, host] or []}]``; ``hosts`` are those that have a value of their own, by a group or by themselves,
        ``in_playbooks`` is where the playbooks set it
    :param timers: names of those that depend on each other, so that one host alone breaks the sums as well
    """
    result = []
    for item in overrides:
        who = (
            ''
            if item['everywhere'] and item['origins']
            else ' for ' + (enumerate_names(item['hosts']) if item['hosts'] else 'the whole site')
        )
        found = f"set{who}{' in ' + enumerate_names(item['origins']) if item['origins'] else ''}"
        if not item['settable']:
            severity = ERROR if item['everywhere'] or item['variable'] in timers else WARNING
            if item['inputs']:
                reason, remedy = f"derived from {enumerate_names(item['inputs'])}", 'remove it, and change that instead'
            else:
                reason, remedy = (
                    'the same at every site',
                    f"remove it, and see {item['in_playbooks']} for what a site may set",
                )
            result.append(
                finding(item['variable'], found, f'no value, because it is {reason}', remedy, severity=severity)
            )
        elif item['differing']:
            first, second = item['differing']
            result.append(
                finding(
                    item['variable'],
                    f'{found}, so that {first} and {second} have different values',
                    'one value for both',
                    'set it once, in group_vars/all of the inventory',
                    severity=WARNING,
                )
            )
    return result


def check_precedence(precedence: list[str], config_file: str, overrides: list[dict]) -> list[dict]:
    """Find out whether Ansible ignores what the inventory sets for the whole site, as it does without our ansible.cfg.

    :param precedence: the setting of that name which is in force
    :param config_file: the ansible.cfg which is in force, or ''
    :param overrides: see :func:`check_overrides`
    """
    if precedence[:1] == ['all_plugins_play']:
        return []
    ignored = [
        f"{item['variable']}{' in ' + enumerate_names(item['origins']) if item['origins'] else ''}"
        for item in overrides
        if item['everywhere'] and item['settable']
    ]
    return [
        finding(
            'ansible.cfg',
            f"{config_file or 'none'} is in force, with which {enumerate_names(ignored) or 'what group_vars/all of the inventory sets for a role'} "
            f"{'is' if len(ignored) < 2 else 'are'} ignored",
            'that of the playbooks',
            'start from the directory that contains it, or copy its line precedence into yours',
            severity=ERROR if ignored else WARNING,
        )
    ]
