# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

import concurrent.futures
import os
import stat

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, VaultSecret, VaultSecretsContext

from ansible_collections.mail.ha.plugins.plugin_utils import secret_files

VAULT = [('default', VaultSecret(b'opens it'))]


@pytest.fixture(name='vault')
def fixture_vault(monkeypatch):
    """Let a run have these vault passwords."""
    return lambda passwords: monkeypatch.setattr(VaultSecretsContext, '_current', VaultSecretsContext(passwords))


def mode(path):
    return stat.S_IMODE(path.stat().st_mode)


def test_a_new_secret_and_its_directories_are_for_the_owner_alone(tmp_path):
    path = tmp_path / 'secrets/accounts/anna@example.org'
    before = os.umask(0o022)
    try:
        secret_files.store(str(path), secret_files.new_password(24))
    finally:
        os.umask(before)
    assert [mode(path), mode(path.parent), mode(path.parent.parent)] == [0o600, 0o700, 0o700]
    secret = secret_files.read(str(path))
    assert len(secret) == 24 and set(secret) <= set(secret_files.CHARACTERS)
    secret_files.store(str(path), secret_files.new_password(24))
    assert secret_files.read(str(path)) == secret
    assert list(path.parent.iterdir()) == [path]


def ask(path):
    secret_files.store(path, secret_files.new_password(32))
    return secret_files.read(path)


def test_all_who_ask_at_once_get_the_same(tmp_path):
    paths = [str(tmp_path / str(number) / 'secret') for number in range(10)]
    with concurrent.futures.ProcessPoolExecutor(4) as pool:
        for answers in [list(answers) for answers in [pool.map(ask, [path] * 4) for path in paths]]:
            assert len(set(answers)) == 1 and len(answers[0]) == 32


@pytest.mark.parametrize(
    'content, secret',
    [
        ('hunter2hunter2\n', 'hunter2hunter2'),
        ('hunter2hunter2', 'hunter2hunter2'),
        ('two words\n', 'two words'),
        ('hunter2hunter2 salt=abcd\n', 'hunter2hunter2'),
        ('hunter2hunter2 salt=abcd ident=2b\n', 'hunter2hunter2'),
    ],
)
def test_plain_and_encrypted_files_hold_the_same(content, secret, vault, tmp_path):
    path = tmp_path / 'secret'
    path.write_text(content, encoding='utf-8')
    assert secret_files.read(str(path)) == secret
    path.write_bytes(VaultLib(VAULT).encrypt(content))
    vault(VAULT)
    assert secret_files.read(str(path)) == secret


@pytest.mark.parametrize(
    'content, passwords, found',
    [
        (b'', [], 'is empty, expected a secret; restore the file'),
        (b'\n', [], 'is empty, expected a secret; restore the file'),
        (b' salt=abcd\n', [], 'is empty, expected a secret; restore the file'),
        (b'hunter2\nhunter3\n', [], 'is damaged'),
        (b'hunter2\xff\n', [], 'is damaged'),
        (b'hunter2\0\0\0', [], 'is damaged'),
        (
            VaultLib(VAULT).encrypt('hunter2'),
            [],
            'is encrypted with ansible-vault, and no vault password was given; give the one',
        ),
        (VaultLib(VAULT).encrypt('hunter2')[:-30], VAULT, 'is encrypted with ansible-vault, and'),
        (VaultLib(VAULT).encrypt(''), VAULT, 'is empty, expected a secret'),
    ],
)
def test_what_is_no_secret_is_refused_and_not_quoted(content, passwords, found, vault, tmp_path):
    path = tmp_path / 'secret'
    path.write_bytes(content)
    vault(passwords)
    with pytest.raises(AnsibleError) as caught:
        secret_files.read(str(path))
    assert str(caught.value).startswith(f"'{path}' {found}")
    assert 'hunter' not in str(caught.value)
