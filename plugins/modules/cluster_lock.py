#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: cluster_lock
short_description: Acquire, renew or release one node's lease of the cluster lock
version_added: 1.0.0
description:
  - Internal to the playbooks of this collection. P(mail.ha.lock_verdict#filter) combines the answers of the nodes.
  - The lease is a file, and needs no service or earlier installation on the node.
  - A process on the control node renews an acquired lease until it is released or C(ansible-playbook) ends.
options:
  state:
    description: V(renewed) and V(released) affect only the lease with this O(id).
    type: str
    choices: [acquired, renewed, released]
    required: true
  id:
    description: Identifies the run. By default it is derived from the C(ansible-playbook) process.
    type: str
  owner:
    description: What other runs are told. Give C(operation); user, machine or AWX job, and time are added.
    type: dict
  seconds:
    description: Seconds after the last renewal at which the lease expires, 10 or more. Required for V(acquired).
    type: int
  force:
    description: Whether V(acquired) replaces any other lease.
    type: bool
    default: false
  replaces:
    description: The O(id) of a lease that V(acquired) may replace. Set automatically for an ended run of this machine.
    type: str
  directory:
    description: The directory of the lease on the node.
    type: path
    default: /var/lib/ha-mail-lock
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Returns the same answer and writes nothing.
  platform:
    details: Linux nodes.
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Acquire the lease
  mail.ha.cluster_lock:
    state: acquired
    seconds: 600
    owner: {operation: upgrade.yml}
'''

RETURN = r'''
status:
  description: V(held) by this run, V(refused) because another run holds it, V(free), or V(unavailable) after an error.
  returned: always
  type: str
  sample: held
id:
  description: The identifier of this run.
  returned: always
  type: str
  sample: 5d41402a/4711/0c9f/981234
node:
  description: The node that was asked.
  returned: always
  type: str
  sample: mail1
holder:
  description: The other run.
  returned: when refused
  type: dict
  sample: {user: anna, location: AWX job 17, operation: upgrade.yml, since: 2026-01-01 03:00:00 UTC, seconds_left: 540}
'''

import fcntl
import json
import os
import pathlib
import time

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._operations import lease


def update(path: pathlib.Path, request: lease.Record, check_mode: bool) -> lease.Record:
    """Apply a request to the file. Other requests wait meanwhile."""
    if request['state'] == 'acquired' and not check_mode:
        path.parent.mkdir(mode=0o700, exist_ok=True)
    if not path.parent.exists():
        return lease.apply(None, request, clock())[1]
    directory = os.open(path.parent, os.O_RDONLY)
    try:
        fcntl.flock(directory, fcntl.LOCK_EX)
        forced = request['state'] == 'acquired' and request['force']  # replaces a damaged file too
        before = json.loads(path.read_bytes()) if path.exists() and not forced else None
        after, answer = lease.apply(before, request, clock())
        if after != before and not check_mode:
            store(path, after)
            os.fsync(directory)
    finally:
        os.close(directory)
    return {**answer, 'changed': after != before}


def store(path: pathlib.Path, record: lease.Record | None) -> None:
    """Replace or remove the file, atomically."""
    if record is None:
        path.unlink()
        return
    with path.with_suffix('.new').open('w', encoding='utf-8') as file:
        json.dump(record, file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, path)


def clock() -> lease.Clock:
    """This moment."""
    boot_id = pathlib.Path('/proc/sys/kernel/random/boot_id').read_text(encoding='ascii').strip()
    return lease.Clock(boot_id, time.clock_gettime(time.CLOCK_BOOTTIME), time.time())


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['acquired', 'renewed', 'released'], 'required': True},
            'id': {'type': 'str'},
            'owner': {'type': 'dict'},
            'seconds': {'type': 'int'},
            'force': {'type': 'bool', 'default': False},
            'replaces': {'type': 'str'},
            'directory': {'type': 'path', 'default': '/var/lib/ha-mail-lock'},
        },
        required_if=[('state', 'acquired', ['seconds'])],
        supports_check_mode=True,
    )
    path = pathlib.Path(module.params['directory'], 'lease.json')
    try:
        module.exit_json(**update(path, module.params, module.check_mode))
    except OSError as error:
        module.fail_json(msg=f'cannot update {path}: {error.strerror}')
    except (ValueError, KeyError, TypeError):
        module.fail_json(msg=f'{path} is damaged, expected a lease; delete it')


if __name__ == '__main__':
    main()
