#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action secret_rotation."""

from __future__ import annotations

DOCUMENTATION = r"""
module: secret_rotation
short_description: Take a site's secrets through the phases of a rotation
version_added: 1.4.0
description:
  - Changes only files in C(mail_secrets_dir) and C(certificates_authority_dir), on the control node.
  - Every state first completes a change of these files that was interrupted.
notes:
  - Internal. It needs the variables of this collection's playbooks; run C(mail.ha.rotate_secrets).
options:
  state:
    description:
      - V(resumed) checks O(secrets), and plans nothing. V(planned) adds them to the rotation.
      - V(cleared) forgets why secrets wait. V(held) keeps one in its phase for O(reason).
      - V(advanced) takes all others to their next phase. V(finished) ends a rotation that has nothing left to do.
    type: str
    choices: [resumed, planned, cleared, held, advanced, finished]
    required: true
  secrets:
    description: Names of the table in C(docs/secrets.md), or V(all) for those that the site has.
    type: list
    elements: str
    default: []
  again:
    description: With V(planned), whether secrets that this rotation has begun or done are replaced once more.
    type: bool
    default: false
  reason:
    description: With V(held), what the administrator has to do.
    type: str
  first:
    description: With V(held), whether O(reason) is shown in place of others.
    type: bool
    default: false
  seconds:
    description: With V(held), ends the hold so long after it was first asked for. The task itself waits up to a minute.
    type: int
author: ["ha-mail authors (@ha-mail)"]
extends_documentation_fragment:
  - mail.ha.attributes.check_mode
attributes:
  check_mode:
    details: Reports the plan, and writes nothing.
"""

EXAMPLES = r"""
- name: Plan the rotation of two secrets
  mail.ha.secret_rotation:
    state: planned
    secrets: [ca, directory_reader]
"""

RETURN = r"""
phases:
  description: The phase of each secret that is not done.
  returned: success
  type: dict
  sample: {ca: prepared}
has_work:
  description: Whether a secret has entered a phase that the nodes have to get.
  returned: success
  type: bool
  sample: true
report:
  description: A line for each secret of the rotation.
  returned: success
  type: list
  elements: str
  sample: ['ca: prepared.']
own:
  description: A line for each secret of V(all) that the inventory sets itself, and that is therefore left out.
  returned: success
  type: list
  elements: str
  sample: []
"""
