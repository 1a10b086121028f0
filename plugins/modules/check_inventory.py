#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: check_inventory
short_description: Check the inventory of a mail cluster without touching a host
version_added: 1.0.0
description:
  - Checks groups, addresses and site variables of all hosts, and the service certificate if one is given, with all rules of
    C(plugin_utils/_inventory/rules.py). Names and types come from the argument specs of the roles.
  - Checks the files of the inventory too. One that cannot be read, because of a tab, a missing quote or another encoding than UTF-8, is an error with its
    line. A variable with different values in two files of a group or host, and a file that nobody reads, are warnings.
  - Fails with one sentence for each error. Warnings are only printed.
  - Runs on the control node only. Variables that playbooks compute are not evaluated, because some of them generate secrets.
  - Secrets that are there already have to be readable.
author:
  - ha-mail (@ha-mail)
options:
  roles_dir:
    description: Directory of the roles, with their C(meta/argument_specs.yml).
    type: path
    required: true
  wiring_dir:
    description:
      - Directory of the playbooks' variable files. An inventory may set those of their variables that C(__settable) lists.
    type: path
    required: true
  certificate_days:
    description: Warn if the service certificate expires within this number of days.
    type: int
    default: 14
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.action
"""

EXAMPLES = r"""
- name: Check the inventory
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Check the inventory
      mail.ha.check_inventory:
        roles_dir: "{{ playbook_dir | dirname }}/roles"
        wiring_dir: "{{ playbook_dir }}/group_vars/all"
"""

RETURN = r"""
findings:
  description: The warnings, which are also printed; empty without any. Errors are in the message of the failure.
  returned: success
  type: list
  elements: dict
  contains:
    severity:
      description: Always V(warning) here.
      type: str
      sample: warning
    variable:
      description: Name of the variable, or of the part of the inventory.
      type: str
      sample: mail_nameservers
    host:
      description: The host, or an empty string for the whole site.
      type: str
      sample: ""
    found:
      description: What was found.
      type: str
      sample: 192.0.2.53 is the only one
    expected:
      description: What was expected.
      type: str
      sample: two, for mail waits for the answers of a dead one
    remedy:
      description: What to do about it.
      type: str
      sample: add a second one
    message:
      description: The finding as one sentence.
      type: str
      sample: >-
        mail_nameservers: 192.0.2.53 is the only one, expected two, for mail waits for the answers of a dead one; add a second one.
"""
