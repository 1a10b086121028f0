#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: given_text
short_description: Read variables as the text that was given
version_added: 0.13.0
description:
  - Reads variables without evaluating templates in them. A subject to search for may have braces of its own, for example from a newsletter that failed.
options:
  names:
    description: Names of the variables.
    type: list
    elements: str
    required: true
author:
  - ha-mail (@ha-mail)
extends_documentation_fragment:
  - mail.ha.attributes.read_only
  - mail.ha.attributes.action
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Read what to look for
  mail.ha.given_text:
    names: [sender, subject]
  register: given
'''

RETURN = r'''
text:
  description: The text of each variable, without blanks around it. Variables that do not exist or are empty are left out.
  returned: always
  type: dict
  sample: {subject: "Dear {{ first_name }}"}
'''
