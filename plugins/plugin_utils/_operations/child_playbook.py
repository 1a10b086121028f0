# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a child ansible-playbook inherits from its parent, and what its output says. Pure functions."""

from __future__ import annotations

import json
import re
import typing as t
from collections.abc import Mapping

# By their names in Ansible's parsed command line. Absent on purpose: --limit, --tags, --start-at-task and --step
# select parts of the parent's playbook, and mean something else in another one.
_OPTIONS = {
    'remote_user': '--user',
    'private_key_file': '--private-key',
    'connection': '--connection',
    'timeout': '--timeout',
    'ssh_common_args': '--ssh-common-args',
    'ssh_extra_args': '--ssh-extra-args',
    'sftp_extra_args': '--sftp-extra-args',
    'scp_extra_args': '--scp-extra-args',
    'become': '--become',
    'become_method': '--become-method',
    'become_user': '--become-user',
    'forks': '--forks',
    'task_timeout': '--task-timeout',
    'force_handlers': '--force-handlers',
    'diff': '--diff',
    'module_path': '--module-path',
    'skip_tags': '--skip-tags',
    'extra_vars': '--extra-vars',
}
_NOT_INHERITED = (
    # ansible-runner would take the child's events for those of its job.
    'ANSIBLE_STDOUT_CALLBACK',
    'ANSIBLE_CALLBACK_PLUGINS',
    'AWX_ISOLATED_DATA_DIR',
    'ANSIBLE_FORCE_COLOR',
    # The parent has read these. A script among them may need a terminal, which the child does not have.
    'ANSIBLE_VAULT_PASSWORD_FILE',
    'ANSIBLE_VAULT_IDENTITY_LIST',
    'ANSIBLE_BECOME_PASSWORD_FILE',
    'ANSIBLE_CONNECTION_PASSWORD_FILE',
)
CHILD_MARKER = 'HA_MAIL_CHILD_PLAYBOOK'
_SETTINGS = {
    CHILD_MARKER: '1',
    'ANSIBLE_NOCOLOR': '1',
    'PYTHONUNBUFFERED': '1',
    'ANSIBLE_ASK_VAULT_PASS': 'false',
    'ANSIBLE_BECOME_ASK_PASS': 'false',
    'ANSIBLE_ASK_PASS': 'false',
}

_SECTION = re.compile(r'(?m)^(?=(?:TASK|RUNNING HANDLER|PLAY|NO MORE HOSTS LEFT) )')
_FAILURE = re.compile(
    r'^(?:fatal|failed): \[(?P<host>[^\] ]+).*? => (?P<result>\{.*\})$'
    r'|^fatal: \[(?P<text_host>[^\] ]+).*FAILED!\n(?P<text>(?:(?!fatal: |(?:ok|changed|skipping): \[).*\n?)+)'
    r'|^\[ERROR\]: (?:Task failed: )?(?:\w+ failed: )?(?P<error>.+)$',
    re.MULTILINE,
)
_LAST_LINES = 5


def inherited_options(given: Mapping[str, t.Any], defaults: Mapping[str, t.Any]) -> list[str]:
    """The parent's options as arguments for the child, without passwords.

    :param given: the parent's parsed command line.
    :param defaults: the values that the configuration gives both processes anyway.
    """
    arguments = [f'--inventory={source}' for source in given['inventory']]
    for name, option in _OPTIONS.items():
        value = given.get(name)
        if value is None or value is False or value == defaults.get(name):
            continue
        if value is True:
            arguments.append(option)
        else:
            arguments += [f'{option}={item}' for item in (value if isinstance(value, (list, tuple)) else [value])]
    return arguments + ['-v'] * given.get('verbosity', 0)


def inherited_environment(environment: Mapping[str, str]) -> dict[str, str]:
    """The parent's environment, changed so that the child prints plain text and never prompts."""
    return {name: value for name, value in environment.items() if name not in _NOT_INHERITED} | _SETTINGS


def changed_hosts(output: str) -> list[str]:
    """The hosts that a play recap in the output reports as changed."""
    return sorted(set(re.findall(r'(?m)^(\S+) +: ok=\d+ +changed=[1-9]', output)))


def failure_message(output: str) -> str:
    """The last failure that was not ignored, or the last lines where the output marks none; on one line."""
    for section in reversed(_SECTION.split(output)):
        for match in reversed(list(_FAILURE.finditer(section))):
            if not section[match.end() :].lstrip().startswith('...ignoring') and '...ignoring' not in match[0]:
                return ' '.join(_message(match).split())
        if section.startswith('TASK') and '...ignoring' not in section and 'fatal: ' in section:
            return ' '.join(section[section.index('fatal: ') :].split())  # with -vvv a result takes many lines
    return ' '.join(' '.join(output.strip().splitlines()[-_LAST_LINES:]).split()) or 'without a message.'


def _message(match: re.Match[str]) -> str:
    if match['error']:
        return match['error']
    host, text = match['host'] or match['text_host'], match['text'] or match['result']
    if match['result']:
        try:
            result = json.loads(text)
        except ValueError:
            result = {}
        text = ' '.join(str(result[key]) for key in ('msg', 'stderr', 'censored') if result.get(key)) or text
    return text if host == 'localhost' else f'{host}: {text}'
