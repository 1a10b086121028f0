#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Install the Python programs of a node as one version."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_programs
short_description: Install the Python programs of a node as one version
version_added: 1.0.0
description:
  - Installs the project in C(node/) into a new directory under C(releases/) and switches the link C(current) to it
    atomically. A version that was modified on the node is installed again.
  - Running processes keep their version. Each switch deletes the unused versions except the previous one.
  - A launcher is rewritten when its program or a package that it imports has changed, so
    M(mail.ha.unit_outdated_info) needs only the launcher's path.
notes:
  - Internal. Use the role C(mail.ha.node_library).
author: ["ha-mail authors (@ha-mail)"]
extends_documentation_fragment:
  - mail.ha.attributes
attributes:
  check_mode:
    details: Reports the changes and writes nothing.
  diff_mode:
    details: Shows changed files. For a first installation it lists their names.
    support: full
options:
  src:
    description: Absolute path of the project on the control node.
    type: str
    required: true
  dest:
    description: Directory on the node.
    type: path
    default: /usr/local/lib/ha-mail
  programs:
    description: Programs in C(bin/) that get a launcher in O(dest). Existing launchers are kept up to date too.
    type: list
    elements: str
    default: []
  previewed:
    description: In check mode, report only O(programs), because an earlier task has reported the new version.
    type: bool
    default: false
  version:
    description: Checksum of the project. Set by the action plugin.
    type: str
  archive:
    description: The packed project. Set by the action plugin.
    type: str
"""

EXAMPLES = r"""
- name: Install the replicator
  mail.ha.node_programs:
    src: "{{ role_path }}/../../node"
    programs: [replicator, migrate-mailboxes]
"""

RETURN = r"""
version:
  description: Checksum of the project.
  returned: success
  type: str
  sample: 5d41402abc4b2a76
updated:
  description: Programs that are new or have changed. Their daemons need a restart.
  returned: success
  type: list
  elements: str
  sample: [replicator]
"""

import contextlib
import typing as t
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._node_programs import installation, project, releases


def install(root: Path, params: dict[str, t.Any], check_mode: bool) -> dict[str, t.Any]:
    """Return the module's result."""
    old, intact = releases.read_current(root)
    new = project.unpack(params['archive']) if params['archive'] else old
    if project.checksum(new) != params['version']:
        if params['archive']:
            raise releases.InstallError('the archive does not match its checksum. Run this again.')
        return {'changed': False, 'needs_archive': True}
    changes = installation.plan(root, params['programs'], old, new, intact)
    if check_mode and params['previewed']:
        changes.restrict(params['programs'])
    diff = installation.diff(root, changes, old, new)
    if not check_mode:
        installation.apply(root, changes, new)
    return {'changed': bool(diff), 'diff': diff, 'version': params['version'], 'updated': changes.write}


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'src': {'type': 'str', 'required': True},
            'dest': {'type': 'path', 'default': '/usr/local/lib/ha-mail'},
            'programs': {'type': 'list', 'elements': 'str', 'default': []},
            'previewed': {'type': 'bool', 'default': False},
            'version': {'type': 'str'},
            'archive': {'type': 'str', 'no_log': True},  # too large for the node's log
        },
        supports_check_mode=True,
    )
    root = Path(module.params['dest']).absolute()
    try:
        with contextlib.nullcontext() if module.check_mode else installation.locked(root):
            result = install(root, module.params, module.check_mode)
    except (OSError, releases.InstallError) as error:
        module.fail_json(msg=f'Cannot install the programs in {root}: {error}')
    module.exit_json(**result)


if __name__ == '__main__':
    main()
