# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Files as people, Windows and word processors leave them: line, cause and way out, and never what is in them."""

from __future__ import annotations

import pytest
import yaml

from ansible_collections.mail.ha.plugins.plugin_utils._inventory import text as inventory_text

ACCOUNT = 'mail_accounts:\n  - address: office@example.org\n'
QUOTES = 'has no quotes'
COMMA = 'lacks a comma or its end'
INDENTED = 'it is indented otherwise'

SLIPS = {
    'tab': ('mail_accounts:\n\t- address: office@example.org\n', 2, 'a tab indents it'),
    'tab below blanks': (f'{ACCOUNT}\t  quota: 5GB\n', 3, 'a tab indents it'),
    'hash': (
        f'{ACCOUNT}    password_hash: {{SHA512-CRYPT}}$6$geheim$x\n    quota: 5GB\n',
        3,
        'a password hash has no quotes',
    ),
    'hash in braces': (
        'mail_accounts:\n  - {address: office@example.org, password_hash: {BLF-CRYPT}$2y$geheim}\n',
        2,
        'a password hash has no quotes',
    ),
    'percent': (f'{ACCOUNT}    password: %geheim\n', 3, f'a value begins with % and {QUOTES}'),
    'backtick': (f'{ACCOUNT}    password: `geheim\n', 3, f'a value begins with ` and {QUOTES}'),
    'at': (f'{ACCOUNT}    password: @geheim\n', 3, f'a value begins with @ and {QUOTES}'),
    'star': (f'{ACCOUNT}    password: *geheim\n', 3, f'a value begins with * and {QUOTES}'),
    'ampersand': (f'{ACCOUNT}    password: &geheim\n', 3, f'a value begins with & and {QUOTES}'),
    'exclamation mark': (f'{ACCOUNT}    password: !geheim\n', 3, f'a value begins with ! and {QUOTES}'),
    'comma first': (f'{ACCOUNT}    password: ,geheim\n', 3, f'a value begins with , and {QUOTES}'),
    'bracket first': (f'{ACCOUNT}    password: [geheim\n    quota: 5GB\n', 3, COMMA),
    'colon inside': (f'{ACCOUNT}    password: ge: heim\n', 3, 'the value has a colon and no quotes'),
    'quote without end': (
        f'{ACCOUNT}    password: "geheim\n    quota: 5GB\n',
        3,
        'the quote that begins here has no end',
    ),
    'quote inside quotes': (
        f'{ACCOUNT}    password: "ge"heim"\n    quota: 5GB\n',
        3,
        'the value goes on behind its closing quote',
    ),
    'backslash': (f'{ACCOUNT}    password: "ge\\heim"\n', 3, 'there is a backslash in double quotes'),
    'comment': (f'{ACCOUNT}    password: ge #heim\n', 3, 'what follows # is a comment'),
    'template': ('mail_secrets_dir: {{ inventory_dir }}/secrets\n', 1, 'a value begins with {{ and has no quotes'),
    'template alone': ('mail_secrets_dir: {{ inventory_dir }}\n', 1, 'a value begins with {{ and has no quotes'),
    'less indented': ('mail_domains:\n  - {name: example.org}\n - {name: example.net}\n', 3, None),
    'more indented': ('mail_service_name: mail.example.org\n  mail_internal_domain: example.org\n', 2, INDENTED),
    'no colon': ('a: 1\nmail_service_name mail.example.org\nb: 2\n', 2, 'there is no colon with a blank behind it'),
    'no blank': ('a: 1\nmail_service_name:mail.example.org\nb: 2\n', 2, 'there is no colon with a blank behind it'),
    'no blank in the only line': ('mail_service_name:mail.example.org\n', 1, 'there is no blank behind the colon'),
    'no blank in the first line': (
        '# here\nmail_service_name:mail.example.org\n\n# there\nb: 2\n',
        2,
        'there is no colon with a blank behind it',
    ),
    'fence': ('```yaml\na: 1\n```\n', 1, 'a fence of a README or a chat was copied too'),
    'no-break space behind a name': ('ansible_user:\u00a0root\n\n# here\nb: 1\n', 1, 'there is a no-break space'),
    'no name': ('- {address: office@example.org}\n', 1, 'the file holds a list or a text'),
    'no comma': ('mail_networks: [{name: lan cidr: 192.0.2.0/24}]\n', 1, None),
    'bracket too much': ('mail_nameservers: [192.0.2.53]]\nb: 2\n', 1, 'a bracket ends here that never began'),
    'two documents': ('a: 1\n---\nb: 2\n', 2, 'a line --- begins a second document'),
    'merge': (
        'a: 1\n<<<<<<< HEAD\nb: 1\n=======\nb: 2\n>>>>>>> other\n',
        2,
        'a merge in git has left both versions here',
    ),
    'no-break spaces': ('a:\n\u00a0\u00a0b: 1\n', 2, 'there is a no-break space'),
    'typographic quotes': (
        'mail_service_name: \u201email.example.org\u201c\n',
        1,
        'the value stands in typographic quotes',
    ),
    'bell': ('a: 1\nb: x\x07y\n', 2, 'there is a character that cannot be seen'),
}


@pytest.mark.parametrize('loader', ['CSafeLoader', 'SafeLoader'])
@pytest.mark.parametrize('name', SLIPS)
def test_slips(name, loader, monkeypatch):
    """With libyaml, and where PyYAML has to do without: the words of the two differ."""
    monkeypatch.setattr(inventory_text, '_LOADER', getattr(yaml, loader))
    text, line, found = SLIPS[name]
    (finding,) = inventory_text.check_variables('accounts.yml', text.encode())
    assert finding['variable'] == f'accounts.yml:{line}'
    assert found is None or finding['found'].startswith(found) or finding['found'].endswith(found), finding['message']
    assert 'geheim' not in finding['message'] and 'heim' not in finding['message']


@pytest.mark.parametrize(
    'content, line, found',
    [
        ('a: 1\n# Büro\n'.encode('latin-1'), 2, 'a letter is saved in another encoding'),
        ('a: 1\r\nb: 1\r\n# Büro\r\n'.encode('cp1252'), 3, 'a letter is saved in another encoding'),
        ('a: 1\n'.encode('utf-16'), 1, 'the file is saved as UTF-16'),
        ('a: 1\n'.encode('utf-16-le'), 1, 'the file is saved as UTF-16'),
    ],
)
def test_encodings(content, line, found):
    (finding,) = inventory_text.check_hosts('hosts.yml', content)
    assert finding['variable'] == f'hosts.yml:{line}' and finding['found'].startswith(found)


@pytest.mark.parametrize(
    'text',
    [
        '',
        '# nothing yet\n',
        '---\n',
        '\ufeffa: 1\n',
        'a: 1\r\nb: [1, 2]\r\n',
        '{\n\t"a": 1\n}\n',
        'a: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  6162\n',
        'password: !unsafe "{{ x }}"\n',
        "password: '@x: #y'\n",
        'name: "\u201eB\u00fcro\u201c"\n',
        'a: &common {b: 1}\nc: *common\nd: {<<: *common}\n',
        'key: |\n  a: b: c\n  \tx\n',
        'a: 1 # Anna\u2019s\n',
        'a: "{{ b }}"\nc: >-\n  {{ d }}\n',
    ],
)
def test_what_is_right(text):
    assert inventory_text.check_variables('site.yml', text.encode()) == []


def test_groups_of_a_hosts_file():
    (finding,) = inventory_text.check_hosts(
        'hosts.yml', b'all:\n  children:\n    mailservers:\n      hosts:\n        - mail1\n        - mail2\n'
    )
    assert (
        finding['message']
        == "hosts.yml:5: hosts is a list, expected names with a colon behind each; write 'NAME:' instead of '- NAME'."
    )
    assert inventory_text.check_hosts('lab.yml', b'plugin: ansible.builtin.constructed\ngroups: [a]\n') == []
    described = inventory_text.described_hosts(
        b'all:\n  children:\n    a: {hosts: {one: {x: 1}, two: {}}}\n    b: {hosts: {two: {}, three: {x: 1}}}\n'
    )
    assert described == ['one', 'three']


@pytest.mark.parametrize(
    'text, good',
    [
        ('[mailservers]\nmail1 ansible_host=192.0.2.1\nmail[2:3]\n\n[mailservers:vars]\nname = a b\n', True),
        ('mail1\n# a; b\nmail2:22 # the old one\n', True),
        ('anna@example.org;geheim\n', False),
        ('anna geheim\n', False),
        ('-----BEGIN PRIVATE KEY-----\n', False),
    ],
)
def test_other_files_beside_the_hosts(text, good):
    findings = inventory_text.check_other('users', text.encode())
    assert (findings == []) is good and 'geheim' not in str(findings)
