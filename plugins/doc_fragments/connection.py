# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the options that the directory modules share."""

from __future__ import annotations


class ModuleDocFragment:
    """The option C(connection); its argument spec is in module_utils/_directory/connection.py."""

    DOCUMENTATION = r"""
options:
  connection:
    description: How to reach the directory. The module finds the host that accepts changes.
    type: dict
    default: {}
    suboptions:
      hosts:
        description: Host names, or directories of UNIX sockets (with a slash at the beginning).
        type: list
        elements: str
        default: [/run/postgresql]
      port:
        description: Port of PostgreSQL on all hosts.
        type: int
        default: 5432
      database:
        description: Name of the database.
        type: str
        default: mail
      user:
        description: Database role.
        type: str
        default: mail_writer
      password:
        description: Password of that role; not needed where the UNIX socket recognises the user.
        type: str
      ca_file:
        description: Certificate authority that must have signed the server's certificate; TCP connections are always verified.
        type: path
        default: /etc/ha-mail/tls/ca.crt
      timeout:
        description:
          - Time limit of a statement in seconds. The module stops waiting for a commit 5 seconds later.
          - A host that does not accept a connection within 5 seconds is skipped.
        type: int
        default: 30
      person:
        description: Who makes the change, for the audit trail. By default the database role.
        type: str
      reason:
        description: Why the change is made, for the audit trail.
        type: str
requirements:
  - python3-psycopg2
"""
