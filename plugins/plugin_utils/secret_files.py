# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Files on the control node that hold one secret each, plain or encrypted with ansible-vault. No error quotes what is in them."""

from __future__ import annotations

import contextlib
import hashlib
import os
import pathlib
import secrets
import string
import tempfile

from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret, is_encrypted, match_encrypt_secret

from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import vault_passwords

# ansible-core requires the library, but ansible-test imports every plugin without it.
with contextlib.suppress(ImportError):
    from cryptography.hazmat.primitives.asymmetric import ec, rsa
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

CHARACTERS = string.ascii_letters + string.digits


def encryption_password() -> tuple[str, VaultSecret]:
    """Vault id and password for new secrets: ANSIBLE_VAULT_ENCRYPT_IDENTITY, or the first one. Raises AnsibleError."""
    passwords = vault_passwords()
    if not passwords:
        raise AnsibleError(
            'mail_secrets_encrypted is true and no vault password was given, expected one to encrypt '
            'new secrets with; add --vault-password-file or --ask-vault-pass, or set '
            'ANSIBLE_VAULT_PASSWORD_FILE.'
        )
    return match_encrypt_secret(passwords, constants.DEFAULT_VAULT_ENCRYPT_IDENTITY)


def is_encrypted_file(path: str) -> bool:
    """Whether there is such a file, encrypted with ansible-vault."""
    try:
        with open(path, 'rb') as file:
            return is_encrypted(file.read(100))
    except OSError:
        return False


def decrypted(path: str) -> bytes:
    """What is in a file, whether it is encrypted or not. Raises AnsibleError with a sentence where it cannot be had."""
    try:
        content = pathlib.Path(path).read_bytes()
    except OSError as error:
        raise AnsibleError(
            f"'{path}': {error.strerror}, expected a file that can be read; correct its path or its rights."
        ) from None
    if not is_encrypted(content):
        return content
    passwords = vault_passwords()
    try:
        return bytes(VaultLib(passwords).decrypt(content))
    except AnsibleError:
        found = 'none of the vault passwords that were given opens it' if passwords else 'no vault password was given'
        raise AnsibleError(
            f"'{path}' is encrypted with ansible-vault, and {found}; give the one it was encrypted with (--vault-password-file or "
            '--ask-vault-pass), or restore the file if it is damaged.'
        ) from None


def read(path: str) -> str:
    """The secret in a file, a password or something in PEM form. Raises AnsibleError with a sentence where there is none."""
    remedy = (
        'restore the file from a backup, or remove it if the secret was never used, so that the next run makes another'
    )
    try:
        text = decrypted(path).decode().rstrip()
    except UnicodeDecodeError:
        text = '\0'
    # ansible.builtin.password, which made such files before, adds the salt where it was asked for a hash.
    secret, salted, _salt = text.rpartition(' salt=')
    secret = secret if salted else text
    if not secret:
        raise AnsibleError(f"'{path}' is empty, expected a secret; {remedy}.")
    if not secret.isprintable() and not secret.startswith('-----BEGIN '):
        raise AnsibleError(
            f"'{path}' is damaged, expected one line of text, or a key or certificate in PEM form; {remedy}."
        )
    return secret


def new_password(length: int) -> str:
    """Random ASCII letters and digits."""
    return ''.join(secrets.choice(CHARACTERS) for _number in range(length))


def make(path: str, length: int) -> None:
    """Store a new password unless the file exists. For callers of earlier releases."""
    store(path, new_password(length))


def placeholder(path: str, length: int) -> str:
    """What check mode uses for a password that does not exist yet. Not secret: all hosts must get the same."""
    return hashlib.shake_256(os.fsencode(path)).hexdigest(length)[:length]


def new_private_key() -> str:
    """An ECDSA key on the curve P-256, in PEM form."""
    key = ec.generate_private_key(ec.SECP256R1())
    return key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()).decode().rstrip()


def new_rsa_key() -> str:
    """An RSA key of 2048 bits, in PEM form. DNS providers and DKIM verifiers often refuse longer ones."""
    key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    return key.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()).decode().rstrip()


def store(path: str, secret: str, *, encrypted: bool = False) -> None:
    """Write a secret unless the file exists. Of concurrent writers one wins, and no reader sees a partial file."""
    content = secret.encode() + b'\n'
    if encrypted:
        vault_id, password = encryption_password()
        content = VaultLib().encrypt(content, password, vault_id)
    file = pathlib.Path(path)
    for directory in reversed(file.parents):
        directory.mkdir(mode=0o700, exist_ok=True)
    with tempfile.NamedTemporaryFile(dir=file.parent, prefix='.new-') as new:  # made with mode 0600
        new.write(content)
        new.flush()
        os.fsync(new.fileno())
        with contextlib.suppress(FileExistsError):  # somebody else was first
            os.link(new.name, file)
