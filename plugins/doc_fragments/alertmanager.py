# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Options of the modules that call Alertmanager."""

from __future__ import annotations


class ModuleDocFragment:
    """How to reach Alertmanager."""

    DOCUMENTATION = r"""
options:
  address:
    description: Address or name of Alertmanager, as in its certificate.
    type: str
    required: true
  port:
    description: Its HTTPS port.
    type: int
    default: 9093
  ca_file:
    description: Certificate of the internal CA.
    type: path
    default: /etc/ha-mail/tls/ca.crt
  password_file:
    description: File with the password of the user C(admin).
    type: path
    default: /etc/ha-mail/monitoring/password
"""
