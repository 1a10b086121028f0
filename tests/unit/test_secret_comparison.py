"""A run's secrets are compared with a node's files. tests/e2e/test_secrets_guard.py covers the files of real nodes."""

import datetime
import json
import random
import re
import shutil
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from ansible_collections.mail.ha.plugins.filter.public_keys import tlsa_digest
from ansible_collections.mail.ha.plugins.module_utils._operations import installed_secrets
from ansible_collections.mail.ha.plugins.plugin_utils._operations.secret_comparison import VARIABLES, Comparison
from ansible_collections.mail.ha.plugins.plugin_utils._operations.secret_verdict import (
    secrets_refusal,
    with_replacements,
)
from ansible_collections.mail.ha.plugins.plugin_utils.secret_files import new_private_key

ROOT = Path(__file__).resolve().parents[2]
GROUPS = ["loadbalancers", "mailservers", "databases", "monitors", "backups"]


class Site:
    def __init__(self, root):
        self.root = root
        self.variables = {"mail_secrets_dir": root / "secrets", "certificates_authority_dir": root / "secrets/ca"}

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text + "\n")

    def problems(self, groups=GROUPS, **variables):
        comparison = Comparison("mail1", "key", (self.variables | variables).get)
        states = comparison.states(installed_secrets.read(self.root, groups, "key"))
        return {name: state for name, state in states.items() if state != "same"}


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    return Site(tmp_path)


def certificate(pem, year, name="CA"):
    key, subject = serialization.load_pem_private_key(pem.encode(), None), x509.Name.from_rfc4514_string(f"CN={name}")
    start = datetime.datetime(year, 1, 1, tzinfo=datetime.UTC)
    builder = x509.CertificateBuilder(subject, subject, key.public_key(), 1, start, start.replace(year=year + 10))
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


def test_every_generated_secret_is_compared():
    wiring = "".join(path.read_text() for path in (ROOT / "playbooks/group_vars/all/wiring").iterdir())
    generated = set(re.findall(r"mail\.ha\.secret', \W*mail_secrets_dir ~ '/([^']+)'(?![^)]*optional=true)", wiring))
    assert generated == {*VARIABLES, "dkim/", "srs/", "acme/service-"}
    assert {source.name for source in installed_secrets.SOURCES} == set(VARIABLES)
    for name, variable in VARIABLES.items():
        assert re.search(rf"(?m)^{variable}: (>-\n)?.*'/{name}'", wiring), name


def test_the_ca_may_be_renewed_but_not_replaced_or_rolled_back(site):
    key, other = new_private_key(), new_private_key()
    assert site.problems() == {}
    site.write("etc/ha-mail/tls/ca.crt", certificate(key, 2020))
    assert site.problems() == {"ca/ca.key": "missing"}
    for text, state in (("", "unreadable"), (other, "different"), (key, None)):
        site.write("secrets/ca/ca.key", text)
        assert site.problems() == ({"ca/ca.key": state} if state else {})
    for text, state in (
        (certificate(key, 2021), None),
        (certificate(key, 2019), "outdated"),
        (certificate(other, 2020), "different"),
        (certificate(key, 2020, "Renamed"), "different"),
        ("", "unreadable"),
    ):
        site.write("secrets/ca/ca.crt", text)
        assert site.problems() == ({"ca/ca.crt": state} if state else {})


def test_a_password_counts_only_while_it_is_in_use(site):
    site.write("etc/ha-mail/prober.json", json.dumps({"password": 'pä"ss'}))
    assert site.problems() == {"prober": "missing"}
    assert site.problems(prober_password="other") == {"prober": "different"}
    assert site.problems(prober_password='pä"ss') == site.problems(prober_password="") == {}
    assert site.problems(groups=["mailservers"]) == {}


def test_a_password_that_the_database_accepts_may_replace_patronis(site):
    # The password "pencil" with the salt of RFC 7677, section 3.
    forms = {
        "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==": "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=",
        "plain": "old",
    }
    single = [
        {"name": "postgresql_rewind", "form": form, "fingerprint": installed_secrets.fingerprint("key", value)}
        for form, value in forms.items()
    ]
    for password, state in (("pencil", "same"), ("old", "same"), ("pen", "different")):
        comparison = Comparison("mail1", "key", (site.variables | {"postgresql_rewind_password": password}).get)
        assert comparison.states({"ca": "", "single": single}) == {"postgresql_rewind": state}


def test_dkim_selectors_may_come_and_go(site):
    site.write("etc/ha-mail/rspamd/secrets.conf", '"ha_mail_keys": {"selectors": ["a", "b"], "private": ["A", "B"]}')
    site.write("secrets/dkim/b", "B")
    assert site.problems(rspamd_dkim_selectors=["b", "c"]) == {}
    assert site.problems(rspamd_dkim_selectors=["b", "a"]) == {"dkim/a": "missing"}
    assert site.problems(rspamd_dkim_selectors=["b"], rspamd_dkim_keys=["X"]) == {"dkim/b": "different"}


def test_srs_may_be_rotated(site):
    def problems(generation, **variables):
        return site.problems(__postsrsd_generations=[generation, generation + 1, generation - 1], **variables)

    site.write("etc/postsrsd.secret", "s1\ns2\ns0")
    assert problems(1) == {}, "the package's own secret"
    site.write("etc/systemd/system/postsrsd.service", "[Unit]")
    for number in range(3):
        site.write(f"secrets/srs/{number}", f"s{number}")
    assert problems(1) == problems(2) == problems(4) == {}
    (site.root / "secrets/srs/2").unlink()
    assert problems(1) == problems(2) == {"srs/2": "missing"}
    shutil.rmtree(site.root / "secrets")
    assert problems(1) == dict.fromkeys(["srs/0", "srs/1", "srs/2"], "missing")
    assert problems(1, postsrsd_secrets=["new", "s1"]) == problems(1, postsrsd_secrets=[]) == {}
    assert problems(1, postsrsd_secrets=["new"]) == {"srs": "different"}


def test_the_next_acme_key_must_be_the_announced_one(site):
    keys = [new_private_key(), new_private_key()]
    site.write("etc/ha-mail/tls/acme.key", keys[0])
    site.write("etc/ha-mail/tls/acme.tlsa", " ".join(map(tlsa_digest, keys)))
    site.write("secrets/acme/service-1.key", keys[0])
    assert site.problems(__acme_service=True, __acme_key_number=1) == {"acme/service-2.key": "missing"}
    site.write("secrets/acme/service-2.key", keys[1])
    assert site.problems(__acme_service=True, __acme_key_number=2) == {}


def test_damaged_files_on_a_node_do_not_hide_the_others(site):
    generator = random.Random(1)
    site.write("etc/ha-mail/backup/archive.key", "key")
    paths = {source.path for source in installed_secrets.SOURCES if source.name != "backup_archive"}
    for _ in range(20):
        for path in [*sorted(paths), "ha-mail/tls/ca.crt", "ha-mail/rspamd/secrets.conf"]:
            site.write(f"etc/{path}", "")
            content = generator.choice([b"[]", b"null", b"{", b'"ha_mail_keys": 1', generator.randbytes(9)])
            (site.root / "etc" / path).write_bytes(content)
        assert site.problems()["backup_archive"] == "missing"


@pytest.mark.parametrize(
    ("name", "states", "refused"),
    [
        ("login_guard", "same same different", False),
        ("login_guard", "same different", True),
        ("login_guard", "same replaced replaced", False),
        ("ca/ca.key", "same same different", True),
        ("backup_archive", "same same different", True),
    ],
)
def test_only_a_minority_is_repaired(name, states, refused):
    nodes = {f"mail{number}": {name: state} for number, state in enumerate(states.split())}
    assert (f"Different: {name}." in secrets_refusal(nodes | {"new1": {}, "new2": {}})) == refused


def test_only_what_is_named_is_replaced():
    def replaced(names, only_overlay=False, state="missing"):
        states = dict.fromkeys(["ca/ca.key", "archive", "overlay", "prober"], state)
        return [name for name, new in with_replacements(states, names, only_overlay).items() if new == "replaced"]

    assert replaced("CA/, prober,archive") == replaced(["ca/ca.key", "prober"]) == ["ca/ca.key", "prober"]
    assert replaced([], only_overlay=True) == ["overlay"]
    assert replaced([], only_overlay=True, state="different") == replaced("prober", state="unreadable") == []


@pytest.mark.parametrize("name", ["postgresql_superuser", "postgresql_replication", "postgresql_rewind"])
def test_a_password_that_only_alter_role_changes_is_never_generated_again(name):
    assert with_replacements({name: "missing"}, name, False) == {name: "missing"}
    assert with_replacements({name: "different"}, name, False) == {name: "replaced"}
