# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the options that the firewall modules share."""

from __future__ import annotations


class ModuleDocFragment:
    """The options of plugin_utils/_firewall/platforms.py."""

    DOCUMENTATION = r"""
options:
  platform:
    description: Platform of the device, as netmiko names it.
    type: str
    choices: [cisco_asa, fortinet, juniper_junos, linux, vyos]
    required: true
  version:
    description: Required beginning of its software version, such as V(21.4). Empty accepts any version.
    type: str
    default: ''
requirements:
  - netmiko on the control node
notes:
  - Runs on the control node, over the connection P(mail.ha.netmiko#connection).
attributes:
  platform:
    description: C(linux) is tested on real systems, the others on simulators that follow the vendors' documents.
    support: full
    platforms: cisco_asa, fortinet, juniper_junos, linux, vyos
"""
