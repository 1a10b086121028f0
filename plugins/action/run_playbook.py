# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run playbooks in a child process, with the options and passwords of this run."""

from __future__ import annotations

import contextlib
import json
import multiprocessing
import os
import pathlib
import select
import signal
import subprocess
import sys
import typing as t
from collections.abc import Iterator

from ansible import constants as C
from ansible import context
from ansible.module_utils.common.text.converters import to_bytes
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.mail.ha.plugins.plugin_utils._operations import child_playbook
from ansible_collections.mail.ha.plugins.plugin_utils._operations.password_pipe import password_script
from ansible_collections.mail.ha.plugins.plugin_utils._startup import ansible_internals
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain

POLL_SECONDS = 1
DEFAULTS = {
    'connection': C.DEFAULT_TRANSPORT,
    'become_method': C.DEFAULT_BECOME_METHOD,
    'forks': C.DEFAULT_FORKS,
    'task_timeout': C.TASK_TIMEOUT,
}


class ActionModule(ActionBase):
    """Runs on the control node, as the user who started this run."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """See the documentation of the module."""
        result = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(
            {
                'playbooks': {'type': 'list', 'elements': 'str', 'required': True},
                'inventory': {'type': 'list', 'elements': 'path', 'default': []},
                'options': {'type': 'list', 'elements': 'str', 'default': []},
                'variables': {'type': 'dict', 'default': {}},
                'log': {'type': 'path'},
                'nice': {'type': 'int', 'default': 0},
            }
        )
        if self._task.check_mode:
            return {**result, 'skipped': True, 'changed_hosts': [], 'msg': 'No playbook is started in check mode.'}
        playbooks = [
            path if os.path.isabs(path) else os.path.relpath(os.path.join(self._loader.get_basedir(), path))
            for path in arguments['playbooks']
        ]
        names = [pathlib.Path(path).name for path in playbooks]
        environment = child_playbook.inherited_environment(os.environ)
        # cron starts ansible-playbook by its path, from a virtual environment that is not on PATH.
        environment['PATH'] = os.pathsep.join([*os.get_exec_path(), os.path.dirname(os.path.abspath(sys.argv[0]))])
        given = {**context.CLIARGS, 'inventory': arguments['inventory'] or context.CLIARGS['inventory']}
        with contextlib.ExitStack() as stack:
            # Of several --extra-vars the last one wins.
            command = [
                'nice',
                '-n',
                str(arguments['nice']),
                'ansible-playbook',
                *child_playbook.inherited_options(given, DEFAULTS),
                *_password_options(stack),
                *arguments['options'],
                *playbooks,
                '--extra-vars',
                json.dumps(plain(arguments['variables'])),
            ]
            # Unlike --vault-id, this replaces the list in ansible.cfg, which may ask for a prompt.
            if identities := _vault_identities(stack):
                environment['ANSIBLE_VAULT_IDENTITY_LIST'] = ','.join(identities)
            code, output = _run(command, environment, arguments['log'], label=' '.join(names))
        changed_hosts = child_playbook.changed_hosts(output)
        result.update(changed=bool(changed_hosts), changed_hosts=changed_hosts, rc=code, failed=code != 0)
        if code:
            cause = f'it was ended by signal {-code}.' if code < 0 else child_playbook.failure_message(output)
            shown = ' '.join(os.path.join(*pathlib.Path(path).parts[-2:]) for path in playbooks)
            where = f" The whole output is in {arguments['log']}." if arguments['log'] else ''
            result['msg'] = f'{shown} failed, {cause}{where}'
        return result


def _vault_identities(stack: contextlib.ExitStack) -> list[str]:
    return [
        f'{label}@{stack.enter_context(password_script(secret.bytes, C.DEFAULT_LOCAL_TMP))}'
        for label, secret in ansible_internals.vault_passwords()
    ]


def _password_options(stack: contextlib.ExitStack) -> list[str]:
    become, connection = ansible_internals.login_passwords()
    passwords = {'--become-password-file': become, '--connection-password-file': connection}
    return [
        f'{option}={stack.enter_context(password_script(to_bytes(password), C.DEFAULT_LOCAL_TMP))}'
        for option, password in passwords.items()
        if password
    ]


def _run(command: list[str], environment: dict[str, str], log_path: str | None, label: str) -> tuple[int, str]:
    """The exit code and the output, which is shown and logged as it comes."""
    if log_path:
        os.makedirs(os.path.dirname(os.path.abspath(log_path)), exist_ok=True)
    lines = []
    # The child stays in the worker's process group, to which Ansible forwards an interrupt.
    with (
        open(log_path or os.devnull, 'w', encoding='utf-8', buffering=1) as log,
        subprocess.Popen(
            command, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        ) as child,
    ):
        try:
            for line in _lines(child):
                lines.append(line)
                log.write(f'{line}\n')
                # Output for programs must stay valid JSON.
                if line.strip() and 'json' not in str(C.DEFAULT_STDOUT_CALLBACK):
                    Display().display(f"  {label} | {line.rstrip('* ')}")
        except BaseException:
            child.terminate()
            raise
    return child.returncode, '\n'.join(lines)


def _lines(child: subprocess.Popen[bytes]) -> Iterator[str]:
    """The child's output until it ends, even if a process that it left behind keeps the pipe open."""
    pipe = t.cast(t.IO[bytes], child.stdout).fileno()
    parent = t.cast(multiprocessing.Process, multiprocessing.parent_process()).pid
    rest = b''
    while True:
        if os.getppid() != parent:
            # The run was killed, and its lock on the cluster is free. The worker passes this to its process group.
            signal.raise_signal(signal.SIGTERM)
        ended = child.poll() is not None
        readable = select.select([pipe], [], [], 0 if ended else POLL_SECONDS)[0]
        if not readable and not ended:
            continue
        chunk = os.read(pipe, 65536) if readable else b''
        if not chunk:
            break
        *complete, rest = (rest + chunk).split(b'\n')
        yield from (line.decode(errors='replace') for line in complete)
    if rest:
        yield rest.decode(errors='replace')
