#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Start this host's member of the etcd that two sites share with their witness."""

from __future__ import annotations

DOCUMENTATION = r"""
module: witness_member
short_description: Start this host's member of the etcd that two sites share with their witness
version_added: 1.0.0
description:
  - Starts a member that has data. One that has none founds the cluster with a second one, or joins it in the place of
    the lost or replaced member. Role C(witness) installs the unit and describes the rules.
  - What is not safe now, for example without a quorum, is left undone and listed in RV(problems). The module does not
    fail for that.
options:
  member:
    description: This host, with the keys of O(members).
    type: dict
    required: true
  members:
    description: The three members that the cluster should have, each with the keys C(name), C(address) and C(fqdn).
    type: list
    elements: dict
    required: true
  candidates:
    description:
      - Hosts that may have been members, with the keys of O(members). No cluster is founded while one of them serves.
    type: list
    elements: dict
    default: []
  state:
    description:
      - V(restarted) also restarts a running member, unless the quorum depends on it.
      - V(replaced) changes nothing. It reports a problem unless the cluster can do without this former member.
    type: str
    choices: [started, restarted, replaced]
    default: started
  client_port:
    description: TCP port for clients.
    type: int
    required: true
  peer_port:
    description: TCP port between members.
    type: int
    required: true
  unit:
    description: The systemd unit of the member.
    type: str
    required: true
  data_dir:
    description: The member's data directory.
    type: path
    required: true
  first_start_file:
    description: An optional environment file of the unit, which exists only during the first start.
    type: path
    required: true
  tls_dir:
    description: Directory with C(ca.crt), C(node.crt) and C(node.key).
    type: path
    required: true
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Asks the members, and names the first change that is due.
  platform:
    details: etcd 3.5.
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.posix
"""

EXAMPLES = r"""
- name: Start the member
  mail.ha.witness_member:
    member: {name: witness1, address: 192.0.2.9, fqdn: witness1.example.org}
    members:
      - {name: a1, address: 10.0.1.21, fqdn: a1.example.org}
      - {name: b1, address: 10.0.2.21, fqdn: b1.example.org}
      - {name: witness1, address: 192.0.2.9, fqdn: witness1.example.org}
    client_port: 2479
    peer_port: 2480
    unit: ha-mail-witness.service
    data_dir: /var/lib/ha-mail-witness
    first_start_file: /run/ha-mail-witness.env
    tls_dir: /etc/ha-mail/tls
"""

RETURN = r"""
actions:
  description: What was done, in order; any of C(start), C(restart), C(found), C(join) and C(promote).
  returned: success
  type: list
  elements: str
  sample: [join]
problems:
  description: What was refused or is missing, with the remedy. Empty if all three members work.
  returned: success
  type: list
  elements: str
  sample: ["found no working member on b1, expected three members."]
"""

import pathlib
import ssl

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._operations import witness, witness_host


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        supports_check_mode=True,
        argument_spec={
            "member": {"type": "dict", "required": True},
            "members": {"type": "list", "elements": "dict", "required": True},
            "candidates": {"type": "list", "elements": "dict", "default": []},
            "state": {"type": "str", "choices": ["started", "restarted", "replaced"], "default": "started"},
            "client_port": {"type": "int", "required": True},
            "peer_port": {"type": "int", "required": True},
            "unit": {"type": "str", "required": True},
            "data_dir": {"type": "path", "required": True},
            "first_start_file": {"type": "path", "required": True},
            "tls_dir": {"type": "path", "required": True},
        },
    )
    params = module.params
    me, *members = (
        witness.Member(host["name"], host["address"], f"https://{host['fqdn']}:{params['peer_port']}")
        for host in (params["member"], *params["members"])
    )
    if params["state"] != "replaced" and (len(set(members)) != 3 or me not in members):
        module.fail_json(
            msg=f"Found the members {params['members']}, expected three, with {params['member']} among them. "
            "Correct mail_sites and mail_witness."
        )
    tls_dir = params["tls_dir"]
    try:
        context = ssl.create_default_context(cafile=f"{tls_dir}/ca.crt")
        context.load_cert_chain(f"{tls_dir}/node.crt", f"{tls_dir}/node.key")
    except OSError as error:
        if module.check_mode:  # role certificates has installed nothing either
            module.exit_json(changed=True, actions=["start"], problems=[])
        module.fail_json(msg=f"{tls_dir}: {error}, expected the node's certificate. Apply role certificates first.")
    # Python 3.13 demands key identifiers, which etcd and the other clients of the internal CA do not.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    host = witness_host.Host(
        me=me,
        members=members,
        candidates={candidate["name"]: candidate["address"] for candidate in params["candidates"]},
        client=witness_host.Client(context, params["client_port"], params["peer_port"]),
        unit=params["unit"],
        data_dir=pathlib.Path(params["data_dir"]),
        first_start_file=pathlib.Path(params["first_start_file"]),
        check_mode=module.check_mode,
    )
    if params["state"] == "replaced":
        module.exit_json(changed=False, actions=[], problems=witness.reasons_to_stay(host.observe()))
    try:
        problems = host.converge(restart=params["state"] == "restarted")
    except (witness_host.UnitError, OSError) as error:
        module.fail_json(msg=f'{error}. See "journalctl -u {params["unit"]}".', changed=bool(host.done))
    module.exit_json(changed=bool(host.done), actions=host.done, problems=problems)


if __name__ == "__main__":
    main()
