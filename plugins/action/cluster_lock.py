# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name this run to a lock node, and keep its lease there renewed for as long as the run lives."""

from __future__ import annotations

import contextlib
import getpass
import os
import signal
import socket
import time
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.plugin_utils._operations import process

Record = dict[str, t.Any]

ANSWER_SECONDS = 60
MIN_LEASE_SECONDS = 10
POLL_SECONDS = 1
RENEWALS_PER_LEASE = 5


class _NoAnswer(BaseException):
    """Not an Exception, which the ssh connection would catch to try again."""


class ActionModule(ActionBase):
    """See the documentation of the module."""

    def run(self, tmp: t.Any = None, task_vars: Record | None = None) -> Record:
        """Does not fail for a node that is down: the answers of all nodes decide together."""
        result = super().run(tmp, task_vars)
        variables = task_vars or {}
        run = process.identify(os.getppid())  # each task runs in a child of ansible-playbook
        request = {'id': '/'.join(map(str, run.values())), **self._task.args}
        request['owner'] = {**_owner(run, variables), **request.get('owner', {})}
        seconds = str(request.get('seconds', MIN_LEASE_SECONDS))
        if not seconds.isdecimal() or int(seconds) < MIN_LEASE_SECONDS:
            raise AnsibleActionFail(
                f"mail_lock_seconds: found '{seconds}', expected {MIN_LEASE_SECONDS} or more; correct or remove it."
            )
        answer = self._ask(request, variables)
        if request['state'] == 'acquired':
            if answer['status'] == 'refused' and process.has_ended(answer['holder']['process']):
                answer = self._ask({**request, 'replaces': answer['holder']['id']}, variables)
            # Mitogen's connections do not survive a fork. With them, only tasks renew the lease.
            forkable = 'mitogen' not in type(self._connection).__module__
            if answer['status'] == 'held' and not self._task.check_mode and forkable and os.fork() == 0:
                try:
                    self._detach()
                    self._keep_renewed({**request, 'state': 'renewed'}, variables, run)
                finally:
                    os._exit(0)
        return {
            **result,
            **answer,
            'id': request['id'],
            'node': self._task.delegate_to or variables['inventory_hostname'],
        }

    def _ask(self, request: Record, variables: Record) -> Record:
        previous = signal.signal(signal.SIGALRM, _time_out)
        signal.alarm(ANSWER_SECONDS)
        try:
            answer = self._execute_module('mail.ha.cluster_lock', module_args=dict(request), task_vars=variables)
            self.cleanup(force=True)  # without pipelining, each call needs a temporary directory of its own
        except (Exception, _NoAnswer) as error:  # Mitogen has its own errors for a node that has died
            answer = {'msg': str(error)}
        finally:
            signal.alarm(0)
            signal.signal(signal.SIGALRM, previous)
        if 'status' in answer:
            return answer
        reason = f"{answer.get('msg', '')} {answer.get('module_stderr', '')}"
        return {'status': 'unavailable', 'msg': ' '.join(reason.split())}

    def _detach(self) -> None:
        """Let go of the worker's signal handlers and pipes, so that Ansible does not wait for this process."""
        os.setsid()
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, signal.SIG_DFL)
        self._display.verbosity = 0
        null = os.open(os.devnull, os.O_RDWR)
        # Redirected and not closed: inherited objects still use these numbers.
        for descriptor in os.listdir('/dev/fd'):
            with contextlib.suppress(OSError):
                os.dup2(null, int(descriptor))

    def _keep_renewed(self, request: Record, variables: Record, run: Record) -> None:
        """In a process of its own, because one task of the run can take hours, such as the wait for replication."""
        renewed = time.monotonic()
        while not process.has_ended(run):
            if time.monotonic() - renewed >= int(request['seconds']) / RENEWALS_PER_LEASE:
                renewed = time.monotonic()
                if self._ask(request, variables)['status'] in ('free', 'refused'):
                    return
            time.sleep(POLL_SECONDS)


def _time_out(_number: int, _frame: object) -> None:
    raise _NoAnswer(f'no answer within {ANSWER_SECONDS} s')


def _owner(run: Record, variables: Record) -> Record:
    try:
        user = os.environ.get('SUDO_USER') or getpass.getuser()
    except (KeyError, OSError):  # a container's user may have no name
        user = f'uid {os.getuid()}'
    location = f"{socket.gethostname()}, process {run['pid']}"
    if 'awx_job_id' in variables:
        user, location = variables.get('awx_user_name') or 'a schedule', f"AWX job {variables['awx_job_id']}"
    return {
        'user': user,
        'location': location,
        'operation': 'a playbook',
        'process': run,
        'since': time.strftime('%Y-%m-%d %H:%M:%S UTC', time.gmtime()),
    }
