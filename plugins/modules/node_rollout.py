#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep or undo what a staged rollout has changed on a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_rollout
short_description: Keep or undo what a staged rollout has changed on a node
version_added: 1.4.0
description:
  - Works on the files that M(mail.ha.deploy) has saved during a staged rollout.
  - Packages, users and programs are never rolled back.
notes:
  - Internal.
options:
  state:
    description:
      - V(started) restores the files of an interrupted rollout that had not passed its check. It deletes others,
        unless the node is out of service.
      - V(query) changes no file.
      - V(passed) marks the saved files as no longer needed, unless a later check fails. V(finished) deletes them.
      - V(restored) puts them back, has the daemons read them, and makes the next run apply the roles again.
    type: str
    choices: [started, query, passed, finished, restored]
    required: true
  roles:
    description: The roles; by default all that have saved files.
    type: list
    elements: str
  seats:
    description: The address of each seat, by name.
    type: dict
    default: {}
  seat_timeout:
    description:
      - If the node holds no seat, ends its hold-down and waits this many seconds for one.
      - A restart of Dovecot moves the seats, and a node without any serves no mailbox that a check could open.
    type: int
    default: 0
  records:
    description: The directory with the records of M(mail.ha.deploy).
    type: path
    default: /var/lib/ha-mail-deploy
  path:
    description: The record of M(mail.ha.node_configuration).
    type: path
    default: /etc/ha-mail/configuration
author: ["ha-mail authors (@ha-mail)"]
extends_documentation_fragment:
  - mail.ha.attributes.check_mode
attributes:
  check_mode:
    details: The module is skipped in check mode.
"""

EXAMPLES = r"""
- name: Put back the previous files of Postfix
  mail.ha.node_rollout:
    state: restored
    roles: [postfix]
"""

RETURN = r"""
restored:
  description: The roles whose files this task has put back.
  returned: success
  type: list
  elements: str
  sample: [postfix]
difference:
  description: A unified diff from the restored files to the rejected ones. It has no secrets.
  returned: success
  type: str
  sample: "+message_size_limit = 10"
errors:
  description: The commands of systemctl that failed during the rollback.
  returned: success
  type: list
  elements: str
  sample: []
held_seats:
  description: The names of those of O(seats) that the node holds.
  returned: success
  type: list
  elements: str
  sample: [seat01]
"""

import contextlib
import ipaddress
import json
import pathlib
import time
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._deploy import commands, drift, previous, programs, record
from ansible_collections.mail.ha.plugins.module_utils._operations import node_record


def held_seats(seats: Mapping[str, str], timeout_seconds: int) -> list[str]:
    """See the options seats and seat_timeout."""
    deadline, has_asked = time.monotonic() + timeout_seconds, False
    while seats:
        links = json.loads(commands.output('ip', '-json', 'address', 'show'))
        own = {ipaddress.ip_address(found['local']) for link in links for found in link.get('addr_info', [])}
        held = sorted(name for name, address in seats.items() if ipaddress.ip_address(address) in own)
        if held or time.monotonic() >= deadline:
            return held
        if not has_asked:
            has_asked = commands.run(str(programs.ROOT / 'vrrp-addresses'), 'failback').returncode == 0
        time.sleep(1)
    return []


def is_drained(params: Mapping[str, Any]) -> bool:
    """If so, an upgrade has stopped on this node, and its last check is still to come."""
    switch = pathlib.Path(params['path']).with_name('maintenance')
    return switch.exists() and switch.read_text(encoding='utf-8').strip() in ('drain', 'maint')


def restore(params: Mapping[str, Any], role: str, saved: previous.Previous, result: dict[str, Any]) -> None:
    """The records come first, so that no later run takes the previous files for mere drift."""
    drift.begin(pathlib.Path(params['records']), role, is_rolled_back=True)
    with contextlib.suppress(FileNotFoundError, ValueError):
        path = pathlib.Path(params['path'])
        node_record.write(path, {name: value for name, value in node_record.read(path).items() if name != role}, 0o600)
    result['difference'] = f'{result["difference"]}\n{previous.difference(saved)}'.strip()
    result['errors'] += previous.restore(saved)
    result['restored'].append(role)


def run(params: Mapping[str, Any], result: dict[str, Any]) -> None:
    """Bring each role into the state."""
    directory, state = pathlib.Path(params['records']), params['state']
    for role in previous.saved_roles(directory):
        if params['roles'] is not None and role not in params['roles']:
            continue
        path = previous.path_for(directory / f'{role}.json')
        saved = previous.read(path)
        if saved.files and (state == 'restored' or (state == 'started' and not saved.passed)):
            restore(params, role, saved, result)
        if state == 'passed':
            saved.passed = True
            previous.write(path, saved)
        elif state != 'query' and not (state == 'started' and saved.passed and is_drained(params)):
            path.unlink()
    result['held_seats'] = held_seats(params['seats'], params['seat_timeout'])


def main() -> None:
    """Run the module."""
    states = ['started', 'query', 'passed', 'finished', 'restored']
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': states, 'required': True},
            'roles': {'type': 'list', 'elements': 'str'},
            'seats': {'type': 'dict', 'default': {}},
            'seat_timeout': {'type': 'int', 'default': 0},
            'records': {'type': 'path', 'default': str(record.DIRECTORY)},
            'path': {'type': 'path', 'default': '/etc/ha-mail/configuration'},
        },
        supports_check_mode=True,
    )
    result: dict[str, Any] = {'restored': [], 'difference': '', 'errors': [], 'held_seats': []}
    if module.check_mode:
        module.exit_json(skipped=True, **result)
    try:
        run(module.params, result)
    except (commands.DeployError, OSError) as error:
        module.fail_json(msg=str(error), **result)
    module.exit_json(changed=bool(result['restored']), **result)


if __name__ == '__main__':
    main()
