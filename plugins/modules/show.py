#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: show
short_description: Print a report as plain text
version_added: 0.12.0
description:
  - Prints a text line by line, as it is written, where P(ansible.builtin.debug#module) prints it as JSON.
  - At a terminal and in AWX alike. With a C(stdout_callback) that prints JSON the text is in the result only.
options:
  text:
    description: The text, a list of its lines, or a dictionary, which is printed as JSON.
    type: raw
    required: true
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Only prints.
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.action
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Show who is active
  mail.ha.show:
    text: "fw1 is active, fw2 is standby."
'''

RETURN = r'''
msg:
  description: What was given.
  returned: always
  type: raw
  sample: fw1 is active, fw2 is standby.
'''
