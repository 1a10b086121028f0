"""What a site may say in mail_archive."""

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.archive import check_archive

KEY = "ssh-ed25519 " + "A" * 68
GOOD = {"enabled": True, "second_copy": {"location": "archive@vault.example.net:/srv/copy", "host_key": KEY}}


def told(changes, backups=("ops1",), **site):
    values = {"mail_archive": GOOD | changes, "mail_objectives": {"rpo": {"queue": 0}}} | site
    return " ".join(item["message"] for item in check_archive(values, backups, {"mail1": ["mail1", "192.0.2.1"]}))


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"enabled": "no", "host": "nowhere"},
        {"retention": {"Bücher.example.": "10 Years", "*": "90d"}, "host": "ops1", "path": None},
        {"second_copy": {"location": "/mnt/copy"}, "auditors": [{"name": "dana", "key": f"{KEY} dana@laptop\n"}]},
        {"second_copy": {"location": "[2001:db8::1]:/"}},
    ],
    ids=str,
)
def test_accepted(changes):
    assert not told(changes)


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"retention": {"example.org": 10}}, "days or years"),
        ({"retention": {"example.org": "6m"}}, "days or years"),
        ({"retention": {"example.org": "1y", "Example.org": "2y"}}, "twice"),
        ({"retention": {"anna@example.org": "1y"}}, "no domain"),
        ({"host": "mail1"}, "neither a mail server"),
        ({"spool_mb": 0}, "a size in MB"),
        ({"path": "archive"}, "an absolute path"),
        ({"second_copy": None}, "lost with its host"),
        ({"second_copy": {"location": "-e sh:/x"}}, "USER@HOST:/PATH"),
        ({"second_copy": {"location": "sftp://vault/x"}}, "USER@HOST:/PATH"),
        ({"second_copy": {"location": "root@192.0.2.1:/x"}}, "on a node of the cluster"),
        ({"auditors": [{"name": 'x" y', "key": KEY}]}, "the name is not valid"),
        ({"auditors": [{"name": "dana", "key": f"no-pty {KEY}"}]}, "no public SSH key"),
        ({"auditors": [{"name": name, "key": KEY} for name in ("dana", "eli")]}, "another auditor has this key"),
        ({"forward": {"host": "x", "address": "journal"}}, "a mail address"),
    ],
    ids=str,
)
def test_refused(changes, words):
    assert words in told(changes)


def test_the_site_needs_a_journal_and_one_known_host():
    assert "no queue journal" in told({}, mail_objectives={})
    assert "no host can have" in told({}, backups=())
    assert "name the one that has it" in told({}, backups=("ops1", "ops2"))
    assert "host or address is missing" in told({"host": "ops1"}, mail_sites=[{}])
    assert not told({"host": "ops1", "address": "192.0.2.9"}, backups=(), mail_sites=[{}])
