# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Brings the password hashes of other systems into the form that the directory stores."""

from __future__ import annotations

import base64
import binascii
import re

from ansible_collections.mail.ha.plugins.module_utils._directory import passwords

CLEAR = ('PLAIN', 'CLEAR', 'CLEARTEXT')
# No password matches it.
LOCKED = '{CRYPT}*'
_CRYPT = '[./A-Za-z0-9]'
# {scheme: (bytes of its digest, whether a salt follows, whether Dovecot expects hexadecimal digits)}
_DIGESTS = {
    'SHA1': (20, False, False),
    'SHA256': (32, False, False),
    'SHA512': (64, False, False),
    'SSHA': (20, True, False),
    'SSHA256': (32, True, False),
    'SSHA512': (64, True, False),
    'SMD5': (16, True, False),
    'PLAIN-MD5': (16, False, True),
    'PLAIN-MD4': (16, False, True),
    'CRAM-MD5': (32, False, True),
}
# These are recognized without a scheme, and whatever crypt scheme stands before them.
_SELF_DESCRIBING = {
    **{name: shape for name, shape in passwords.SCHEMES.items() if name not in _DIGESTS},
    'MD5-CRYPT': rf'\$1\$[^$\s]{{0,8}}\${_CRYPT}{{22}}',
    'CRYPT': rf'\$g?y\${_CRYPT}+\${_CRYPT}+\${_CRYPT}{{43}}',
}
_OTHERS = {
    'DES-CRYPT': f'{_CRYPT}{{13}}',
    **dict.fromkeys(('SCRAM-SHA-1', 'SCRAM-SHA-256'), r'\d+(,[A-Za-z0-9+/=]+){3}'),
}
_SYNONYMS = {'SHA': 'SHA1', 'LDAP-MD5': 'PLAIN-MD5', 'MD5': 'PLAIN-MD5', 'MD5RAW': 'PLAIN-MD5', 'HMAC-MD5': 'CRAM-MD5'}
SCHEMES = {*CLEAR, *_DIGESTS, *_SELF_DESCRIBING, *_OTHERS, *_SYNONYMS, 'ARGON2'}
# One guess costs an attacker a single hash, or nearly so.
WEAK = {*_DIGESTS, 'MD5-CRYPT', 'DES-CRYPT'}
_LIKE_A_HASH = re.compile(
    r'[!*]+|!?\w*\$\w{1,10}\$\S{20,}|!?\{[A-Za-z][\w.-]{1,19}\}\S{12,}|\*?(([0-9a-f]{8}){4,16}|([0-9A-F]{8}){4,16})'
    r'|[A-Za-z0-9+/]{22,}==?'
)


def _digest(scheme: str, encoding: str, text: str) -> str:
    size, is_salted, is_hex = _DIGESTS[scheme]
    looks_hex = len(text) == 2 * size and re.fullmatch('[0-9a-fA-F]+', text)
    try:
        if encoding == 'HEX' or (not encoding and looks_hex and not is_salted):
            raw = bytes.fromhex(text)
        else:
            raw = base64.b64decode(text + '=' * (-len(text) % 4), validate=True)
    except (binascii.Error, ValueError):
        raw = b''
    if len(raw) <= size if is_salted else len(raw) != size:
        raise ValueError(f'found a damaged or shortened {scheme} hash')
    return f'{{{scheme}}}' + (raw.hex() if is_hex else base64.b64encode(raw).decode())


def _with_scheme(name: str, text: str) -> dict[str, str]:
    scheme, _dot, encoding = name.partition('.')
    if scheme in CLEAR and not encoding:
        return {'password': text}
    if scheme not in SCHEMES or scheme in CLEAR or encoding not in ('', 'HEX', 'B64', 'BASE64'):
        raise ValueError('found a scheme that Dovecot 2.4 cannot verify, expected one of docs/migrating.md')
    scheme = 'DES-CRYPT' if scheme == 'CRYPT' else _SYNONYMS.get(scheme, scheme)
    if scheme in _DIGESTS:
        return {'password_hash': _digest(scheme, encoding, text.strip())}
    if re.fullmatch(_OTHERS.get(scheme, '(?!)'), text.strip()):
        return {'password_hash': f'{{{scheme}}}{text.strip()}'}
    raise ValueError(f'found a damaged or shortened {name} hash')


def read(value: str, default_scheme: str, expects_hash: bool) -> dict[str, str]:
    """``{password}`` or ``{password_hash}``.

    :param default_scheme: of values that name none; may be empty
    :param expects_hash: whether the source usually has hashes
    :raises ValueError: with a sentence that does not repeat the value
    """
    name, rest = passwords.split_hash(value)
    if name and name.partition('.')[0] not in SCHEMES and not expects_hash and not _LIKE_A_HASH.fullmatch(value):
        name, rest = None, value
    if (name or default_scheme) not in CLEAR:
        for scheme, shape in _SELF_DESCRIBING.items():
            if re.fullmatch(shape, rest.strip()):
                return {'password_hash': f'{{{scheme}}}{rest.strip()}'}
        if expects_hash and (rest.startswith(('!', '*')) or rest == 'x'):
            return {'password_hash': LOCKED}
    if name or default_scheme:
        return _with_scheme(name or default_scheme, rest)
    if expects_hash or _LIKE_A_HASH.fullmatch(value):
        raise ValueError(
            'found a value that may be a hash or a password, expected a hash with its scheme. Name the scheme with '
            '-e password_scheme=PLAIN-MD5, for example, or PLAIN for passwords'
        )
    return {'password': value}
