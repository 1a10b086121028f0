# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Identify a process of the control node, so that a later run can tell whether it has ended."""

from __future__ import annotations

import hashlib
import os
import pathlib
import socket
import typing as t
import uuid

_BOOT_ID = '/proc/sys/kernel/random/boot_id'
_PID_NAMESPACE = '/proc/self/ns/pid'


def identify(pid: int) -> dict[str, t.Any]:
    """What distinguishes a running process from all others, on any machine. `started` is empty without /proc."""
    stat = _stat(pid)
    return {'machine': _machine(), 'pid': pid, 'started': f'{_read(_BOOT_ID)}/{stat[19]}' if stat else ''}


def has_ended(process: dict[str, t.Any]) -> bool:
    """True only with evidence, and so never for a process of another machine or container."""
    if process['machine'] != _machine():
        return False
    if stat := _stat(process['pid']):
        return stat[0] == 'Z' or identify(process['pid']) != process
    try:
        os.kill(process['pid'], 0)  # /proc may be missing, or hide other users' processes
    except OSError as error:
        return isinstance(error, ProcessLookupError)
    return False


def _machine() -> str:
    namespace = os.readlink(_PID_NAMESPACE) if os.path.islink(_PID_NAMESPACE) else ''
    machine_id = _read('/etc/machine-id') or _read(_BOOT_ID) or uuid.getnode()
    return hashlib.sha256(f'{machine_id} {socket.gethostname()} {namespace}'.encode()).hexdigest()[:32]


def _stat(pid: int) -> list[str]:
    """The fields of proc_pid_stat(5) from the third on; the second may contain spaces."""
    return _read(f'/proc/{pid}/stat').rpartition(')')[2].split()


def _read(path: str) -> str:
    try:
        return pathlib.Path(path).read_text(encoding='utf-8', errors='replace').strip()
    except OSError:
        return ''
