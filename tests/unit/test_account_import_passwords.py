"""Hashes and placeholders never become passwords, and real passwords still do."""

import base64
import random
import string

import pytest

from ansible_collections.mail.ha.plugins.action import mail_account_import
from ansible_collections.mail.ha.plugins.plugin_utils._account_import import entries, formats, hashes

MD5 = "$1$4F4dWqBR$PmcRcXbX8aMJPoadi83zm/"
RAW = random.Random(1).randbytes(68)
B64, HEX = base64.b64encode(RAW).decode(), RAW.hex()
PLACEHOLDERS = (
    "n/a|N.A.|-|—|?|...|x|0|null|(NULL)|None|NaN|FALSE|<not exported>|[REDACTED]|***hidden***|****|••••••|xxxxxxxx|"
    "ab****yz|########|#N/A|#REF!|#DIV/0!|#NAME?|#WERT!|#NV|#¡VALOR!|#ЗНАЧ!|Err:502|=VLOOKUP(A1,B:C,2)|not set|TBD|"
    "same as before|see ticket 12|k. A.|ENTFÄLLT|kein Passwort|non renseigné|sin contraseña|n.v.t.|нет|なし|无|없음|"
    "!locked|n/a (SSO)|n/a - shared mailbox|#N/A N/A|none!|not found|user not found|deactivated|account disabled|NP|"
    "${PASSWORD}|System.Security.SecureString|\ufeffn/a"
)
PASSWORDS = (
    "secret|changeme|123456|Summer2026|Wintertag2026|correct horse battery staple|no more secrets|Pa$$w0rd|$ecret$42|"
    "#Secret!|#1Dad|!important1|*star*42|!@#$%^&*|n/a-2026|None4you|{curly}1|(Tr0ub4dor)|Größe€9|пароль-123|"
    "CorrectHorseBatteryStaple42|correct-Horse-battery-staple-orange-window|kT9xQ2mZ7vLp4RwB|xxxTiger7|"
    "Crypto.Currency-2026!|!locked42|#$ecret42|b'day2026|Summer (2026)|lost and found"
)


def read(*cells, scheme="", column="password"):
    text = f"address,{column}\n" + "".join(f'u{number}@a.test,"{cell}"\n' for number, cell in enumerate(cells))
    result = formats.Result()
    formats.read("f", text.encode(), formats.Options(password_scheme=scheme), result)
    return result


@pytest.mark.parametrize("cell", PLACEHOLDERS.split("|"))
def test_placeholders_are_refused_whatever_the_scheme(cell):
    for scheme in ("", "PLAIN", "CRYPT"):
        [error] = read(cell, scheme=scheme).errors
        assert "placeholder" in error and "password_scheme" not in error


@pytest.mark.parametrize("column", ["password", "hash"])
@pytest.mark.parametrize(
    "cell",
    [
        f"$bcrypt-sha256$v=2,t=2b,r=12${B64[:22]}${B64[:31]}",
        f"$pbkdf2-sha512$25000${B64[:22]}${B64[:86]}",
        f"$md5,rounds=5000${B64[:8]}$${B64[:22]}",
        f"$P${B64[:31]}",
        f"pbkdf2_sha256$600000${B64[:12]}${B64[:43]}=",
        f"scrypt:32768:8:1${B64[:16]}${HEX}",
        f"{{PKCS5S2}}{B64}",
        f"*{HEX[:40].upper()}",
        MD5[:16],
        "{SASL}anna",
        f"#{MD5}",
        f"# {MD5}",
        f"b'{MD5}'",
        f"b'{{SSHA}}{B64[:32]}'",
        "********",
        "{PLAIN}********",
    ],
)
def test_foreign_hashes_and_masks_are_refused_even_as_plain(cell, column):
    for scheme in ("", "PLAIN"):
        [error] = read(cell, scheme=scheme, column=column).errors
        assert cell not in error and "password_scheme" not in error


@pytest.mark.parametrize(
    "cell", ["E3f.eG5orBbi2", B64[:27], B64[:32], B64[:38], B64[:48], B64, HEX[:16], HEX[:70], f"{HEX[:32]}:salt"]
)
def test_bare_digests_need_a_scheme(cell):
    assert "password_scheme" in read(cell).errors[0]
    assert read(cell, scheme="PLAIN").accounts[0]["password"] == cell


def test_plain_as_the_default_keeps_hashes_and_locks_and_as_a_prefix_overrides():
    found = read(MD5, "!" + MD5, "*", "!pass1", "{PLAIN}n/a", scheme="PLAIN", column="hash").accounts
    assert [one.get("password_hash") for one in found[:3]] == ["{MD5-CRYPT}" + MD5, hashes.LOCKED, hashes.LOCKED]
    assert [one["password"] for one in found[3:]] == ["!pass1", "n/a"]


@pytest.mark.parametrize("scheme", ["", "PLAIN"])
@pytest.mark.parametrize("cell", ["*LK*", "*NP*", "*LK*E3f.eG5orBbi2", f"*LOCKED*{MD5}", "NO PASSWORD" + "*" * 21])
def test_lock_marks_are_refused_as_passwords_and_lock_as_hashes(cell, scheme):
    assert "locked" in read(cell, scheme=scheme).errors[0]
    assert read(cell, scheme=scheme, column="hash").accounts[0]["password_hash"] == hashes.LOCKED


@pytest.mark.parametrize("cell", ["{K5KEY}", "{SASL}"])
def test_a_scheme_without_a_value_is_refused(cell):
    assert read(cell).errors and read(cell, scheme="PLAIN").errors and read(cell, column="hash").errors


def test_real_passwords_are_imported():
    draw, letters = random.Random(1), string.ascii_letters + string.digits + "!#$%&*+-?@_"
    cells = PASSWORDS.split("|") + ["".join(draw.choices(letters, k=size)) for size in (8, 12, 16, 24) * 100]
    assert [one["password"] for one in read(*cells).accounts] == cells


def test_the_report_counts_passwords_in_clear_and_names_shared_ones():
    in_clear, shared = entries.in_clear(read("phone Ben", "s3cr3t", "phone Ben", MD5, "NULL", scheme="PLAIN").accounts)
    outcome = {"added": [], "updated": {}, "skipped_entries": {}, "weak": {}, "in_clear": in_clear, "shared": shared}
    text = mail_account_import._text(outcome, [], only_look=True)
    assert "passwords in clear: 3\n" in text and text.endswith("placeholder: 2\n  u0@a.test\n  u2@a.test")
