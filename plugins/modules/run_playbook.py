#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: run_playbook
short_description: Run playbooks in a child process, with the options and passwords of this run
version_added: 0.13.0
description:
  - For what one process cannot do, such as a playbook of several plays for one node after the other, or going on after
    a host became unreachable.
  - The child inherits the working directory, the inventory, the options for connection and privilege escalation,
    C(--extra-vars), C(--skip-tags), C(--diff), C(--forks) and the verbosity. It does not inherit C(--limit), C(--tags),
    C(--start-at-task) and C(--step).
  - It gets the vault, become and connection passwords through pipes, however this run got them, and never prompts.
    Ansible's C(local_tmp) must allow the execution of scripts for this.
  - Its output is shown as it comes. It is stopped when this run is interrupted or killed.
options:
  playbooks:
    description: The playbooks. A relative path starts at the directory of the running playbook.
    type: list
    elements: str
    required: true
  inventory:
    description: Inventory sources that replace those of this run.
    type: list
    elements: path
    default: []
    version_added: 1.2.0
  options:
    description: Additional arguments of C(ansible-playbook), such as C(--limit=mail2).
    type: list
    elements: str
    default: []
  variables:
    description: Extra variables, which win over those of this run. They are on the command line, so give no secrets.
    type: dict
    default: {}
  log:
    description: A file on the control node for the output. It is overwritten.
    type: path
  nice:
    description: What is added to the niceness of the child.
    type: int
    default: 0
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: The task is skipped.
    support: none
  diff_mode:
    details: The child shows its own differences.
    support: full
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.action
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Configure one node
  mail.ha.run_playbook:
    playbooks: [site.yml]
    options: [--limit=mail2]
'''

RETURN = r'''
rc:
  description: The exit code of the child.
  returned: unless skipped
  type: int
  sample: 0
changed_hosts:
  description: The hosts that the child's recap reports as changed.
  returned: always
  type: list
  elements: str
  sample: [mail2]
msg:
  description: The child's last failure.
  returned: failure
  type: str
  sample: "playbooks/site.yml failed, mail2: Missing sudo password"
'''
