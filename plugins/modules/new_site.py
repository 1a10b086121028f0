#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r'''
---
module: new_site
short_description: Write the files of a new site (internal)
version_added: 1.0.0
description:
  - Serves the playbook C(mail.ha.new_site). Writes C(ansible.cfg), C(requirements.yml), C(.gitignore) and
    C(inventory/), and fails if one of them exists.
  - Takes its answers from the extra variables that the playbook describes, and asks at the terminal for the others.
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Asks and validates, and writes nothing.
  diff_mode:
    details: Shows the new files.
    support: full
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.action
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Write the site
  mail.ha.new_site:
  register: site
'''

RETURN = r'''
files:
  description: Paths of the new files, relative to the site's directory.
  returned: success
  type: list
  elements: str
  sample: [ansible.cfg, inventory/hosts.yml]
next_steps:
  description: Instructions for building the site.
  returned: success
  type: str
  sample: /home/anna/site is written.
'''
