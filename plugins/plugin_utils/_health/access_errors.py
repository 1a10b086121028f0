# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell a fault of the control node's credentials from a fault of a node, by Ansible's message. Pure functions."""

from __future__ import annotations

import re

# The first match counts: ssh ends its warning about a changed key with "Host key verification failed".
_CAUSES = (
    (
        r'Missing sudo password|sudo: a password is required',
        'sudo needs a password, and none was given. Add -K or --become-password-file.',
    ),
    (
        r'Incorrect sudo password|Duplicate become password prompt',
        'sudo refused the password. Give the right one with -K or --become-password-file.',
    ),
    (
        r'not in the sudoers file|is not allowed to (?:execute|run sudo)',
        'the login user may not use sudo. Allow it there, or name another user in ansible_user.',
    ),
    (
        r'no vault password was given|no vault secrets found',
        'a secret is encrypted, and no vault password was given. Add --ask-vault-pass or --vault-password-file.',
    ),
    (
        r'Decryption failed|vault password',
        'the vault password does not decrypt a secret. Give the one that it was encrypted with.',
    ),
    (
        r'HOST IDENTIFICATION HAS CHANGED',
        'its ssh host key is not the known one. Compare the fingerprint on its console; for a new machine, run '
        'rebuild-node.yml.',
    ),
    (
        r'Host key verification failed',
        'its ssh host key is not known. Log in once with ssh, and compare the fingerprint.',
    ),
    (
        r'Permission denied \(|Too many authentication failures|Invalid/incorrect password',
        'ssh refused the login. Check the user (ansible_user, -u) and the key (ssh-agent, --private-key).',
    ),
)


def explain(message: str) -> str | None:
    """The cause and its remedy, or None if the message is not about credentials."""
    return next((cause for pattern, cause in _CAUSES if re.search(pattern, message)), None)
