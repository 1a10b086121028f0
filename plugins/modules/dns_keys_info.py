#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the DKIM and TLSA records that a rotation waits for."""

from __future__ import annotations

DOCUMENTATION = r"""
module: dns_keys_info
short_description: Find the DKIM and TLSA records that a rotation waits for
version_added: 1.4.0
description:
  - A lookup that fails does not fail the task. It counts as a record to wait for.
notes:
  - Internal.
options:
  site:
    description: The result of P(mail.ha.dns_site#filter).
    type: dict
    required: true
  phases:
    description: The phases of the rotation, by secret. Those of C(dkim) and C(service_key) count.
    type: dict
    required: true
  first_selector:
    description: The selector that signs if DNS shows its key.
    type: str
    required: true
  nameservers:
    description: Recursive resolvers; by default those of the host.
    type: list
    elements: str
    default: []
author: ["ha-mail authors (@ha-mail)"]
extends_documentation_fragment:
  - mail.ha.attributes.check_mode
"""

EXAMPLES = r"""
- name: Look for the new DKIM keys
  mail.ha.dns_keys_info:
    site: "{{ site }}"
    phases: {dkim: prepared}
    first_selector: dkim1
"""

RETURN = r"""
outdated:
  description: For C(dkim) and C(service_key), the names whose records have to change.
  returned: success
  type: dict
  sample: {dkim: [dkim2._domainkey.example.org], service_key: []}
tlsa_seconds:
  description: For how long the resolver still keeps the TLSA records.
  returned: success
  type: int
  sample: 3600
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._dns import key_records, records, resolver


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            'site': {'type': 'dict', 'required': True},
            'phases': {'type': 'dict', 'required': True},
            'first_selector': {'type': 'str', 'required': True},
            'nameservers': {'type': 'list', 'elements': 'str', 'default': []},
        },
        supports_check_mode=True,
    )
    if not resolver.HAS_LIBRARIES:
        module.fail_json(msg='python3-dnspython or python3-spf is not installed, expected both; run mail.ha.site.')
    phases, first = module.params['phases'], module.params['first_selector']
    wanted = records.within(records.Site(**module.params['site']), '')
    lookup = resolver.Resolver(module.params['nameservers']).lookup
    result: dict[str, Any] = {'outdated': {}, 'tlsa_seconds': 0}
    for name in phases.keys() & {'dkim', 'service_key'}:
        try:
            if name == 'dkim':
                names = key_records.outdated_dkim(wanted, lookup, first, phases[name])
            else:
                names, result['tlsa_seconds'] = key_records.outdated_tlsa(wanted, lookup, phases[name])
        except resolver.LookupFailedError as error:
            names = [f'unknown, because {error}']
        result['outdated'][name] = names
    module.exit_json(changed=False, **result)


if __name__ == '__main__':
    main()
