"""What runs on a mailserver when accounts change: sessions end, and mailboxes of removed accounts go when their time is over."""

import json
import subprocess
import sys
import types

import pytest

ANNA = {"address": "anna@a.test", "mailbox": "a.test/anna", "new_address": "smith@a.test", "seat": "seat02"}
GONE = {"address": "gone@a.test", "mailbox": "a.test/gone", "new_address": "gone@a.test", "seat": None}
ABOUT = {"store": "/srv/mail", "seats": {"seat01": "192.0.2.1", "seat02": "2001:db8::2"}, "accounts": [ANNA, GONE]}
# doveadm auth lookup of Dovecot 2.4.1
KNOWN = """passdb: smith@a.test
  user      : smith@a.test
  host      : 2001:db8:0::2

passdb lookup: user gone@a.test doesn't exist
"""


class Dovecot:
    """Answers doveadm, and notes what it is asked to do. A step of `who` is what it serves at one look."""

    def __init__(self, *who, lookups=(KNOWN,)):
        self.who, self.lookups, self.asked, self.clock = list(who), list(lookups), [], 0.0

    def output(self, *words, **_how):
        self.asked.append(" ".join(words[1:]))
        if words[1:4] == ("-f", "json", "who"):
            now = self.who.pop(0) if len(self.who) > 1 else self.who[0]
            return json.dumps([{"username": user, "service": service, "pid": "7"} for user, service in now])
        return (
            (self.lookups.pop(0) if len(self.lookups) > 1 else self.lookups[0])
            if words[1:3] == ("auth", "lookup")
            else ""
        )

    def run(self, *words, **_how):
        return subprocess.CompletedProcess(words, 0, self.output(*words), "")

    def sleep(self, seconds):
        self.clock += seconds


@pytest.fixture(name="program")
def fixture_program(load, monkeypatch):
    program = load("node/bin/end-sessions")

    def serve(dovecot, files=None):
        monkeypatch.setattr(program, "commands", dovecot)
        monkeypatch.setattr(
            program, "time", types.SimpleNamespace(monotonic=lambda: dovecot.clock, sleep=dovecot.sleep)
        )
        monkeypatch.setattr(program.processes, "named", lambda name: (files or {}).get(name, []))
        return program

    return serve


def test_everybody_is_asked_to_leave_and_nobody_may_come_back(program):
    dovecot = Dovecot([("anna@a.test", "imap-login"), ("ben@a.test", "imap")], [], [("smith@a.test", "imap")], [])
    program(dovecot).main("before", ABOUT)
    assert [words for words in dovecot.asked if words.startswith("kick")] == [
        "kick -- anna@a.test",
        "kick -- smith@a.test",
    ]
    assert dovecot.asked[0] == "auth cache flush" and not any(
        words.startswith("auth lookup") for words in dovecot.asked
    )
    assert dovecot.clock >= 1.5, "a second without anybody after the last one"


def test_a_delivery_is_waited_for_and_a_session_unknown_to_dovecot_is_ended(program, monkeypatch):
    place = {"9": "/srv/mail/a.test/anna/mail/mailboxes/INBOX/dbox-Mails/dovecot.index.log"}
    files = {
        "lmtp": [(71, place)],
        "imap": [(72, place), (73, {"9": "/srv/mail/a.test/anna+2/mail/dovecot.list.index.log"})],
    }
    ended = []
    used = program(Dovecot([]), files)

    def kill(pid, signal):
        ended.append((pid, signal))
        files["imap"] = []

    monkeypatch.setattr(used.os, "kill", kill)
    with pytest.raises(used.Problem, match=r"after 40 s still found: lmtp 71\. Expected nobody"):
        used.main("before", ABOUT)
    assert ended == [(72, used.signal.SIGTERM)], "neither the delivery nor whoever has the address later"


def test_the_node_has_to_know_where_they_are_served_now(program):
    late = KNOWN.replace("2001:db8:0::2", "192.0.2.1")
    dovecot = Dovecot([], lookups=[late, "", KNOWN])
    program(dovecot).main("after", ABOUT)
    assert dovecot.asked.count("auth lookup -x protocol=imap -- smith@a.test gone@a.test") >= 4
    with pytest.raises(program(Dovecot([])).Problem, match=r"has smith@a\.test at 192\.0\.2\.1, expected 2001:db8::2"):
        program(Dovecot([], lookups=[late])).main("after", ABOUT)
    still = KNOWN.replace(
        "passdb lookup: user gone@a.test doesn't exist",
        "passdb: gone@a.test\n  user      : gone@a.test\n  host      : 192.0.2.1",
    )
    with pytest.raises(program(Dovecot([])).Problem, match=r"has gone@a\.test at 192\.0\.2\.1, expected none"):
        program(Dovecot([], lookups=[still])).main("after", ABOUT)


def test_no_account_is_no_question(program):
    dovecot = Dovecot([])
    program(dovecot).main("after", {**ABOUT, "accounts": []})
    assert dovecot.asked == []


# ---- mailboxes whose time is over ----------------------------------------------------------------------------------------


@pytest.fixture(name="expired")
def fixture_expired(load, monkeypatch, tmp_path):
    """The program, with a directory that has these rows, and a store with two mailboxes."""
    asked = []

    class Link:
        def __init__(self, rows):
            self.rows = rows

        def cursor(self):
            return self

        def __enter__(self):
            return self

        def __exit__(self, *_exception):
            return None

        def execute(self, question):
            asked.append(question)

        def fetchall(self):
            return self.rows

        def close(self):
            asked.append("close")

    driver = types.ModuleType("psycopg2")
    driver.Error = OSError
    monkeypatch.setitem(sys.modules, "psycopg2", driver)
    program = load("node/bin/expired-mailboxes")
    for name in ("a.test/anna", "a.test/anna+2"):
        (tmp_path / name / "mail").mkdir(parents=True)
    for name in ("setgid", "setuid"):
        monkeypatch.setattr(program.os, name, lambda _number: None)
    monkeypatch.setattr(program.pwd, "getpwnam", lambda _name: types.SimpleNamespace(pw_uid=5000, pw_gid=5000))

    def run(*rows):
        driver.connect = lambda service, **_: asked.append(f"service={service}") or Link(list(rows))
        return program.main(str(tmp_path))

    run.program, run.driver, run.asked = program, driver, asked
    return run


def test_only_what_the_directory_names_is_removed(expired, tmp_path, capsys):
    assert expired(("a.test/anna", "anna@a.test"), ("a.test/long-gone", "long-gone@a.test")) == 0
    assert sorted(path.name for path in (tmp_path / "a.test").iterdir()) == ["anna+2"]
    assert capsys.readouterr().out == f"<5>{tmp_path}/a.test/anna removed, the mailbox that anna@a.test had\n"
    assert expired.asked[0] == "service=mail" and "kept_until < now()" in expired.asked[1]


@pytest.mark.parametrize(
    "name", ["", "a.test", "a.test/", "../a.test", "a.test/..", "a.test/anna/mail", "/etc/ssl", "a.test/anna+2/../anna"]
)
def test_what_is_no_mailbox_stays(expired, tmp_path, capsys, name):
    assert expired((name, "anna@a.test")) == 1
    assert len(list((tmp_path / "a.test").iterdir())) == 2
    assert "is no name of a mailbox; nothing was removed" in capsys.readouterr().out


def test_without_the_leader_nothing_is_removed(expired, tmp_path):
    def connect(**_parameters):
        raise expired.driver.Error("no\nleader")

    expired.driver.connect = connect
    with pytest.raises(expired.program.Problem, match=r"the leader of the directory does not answer \(no leader\)"):
        expired.program.main(str(tmp_path))
    assert len(list((tmp_path / "a.test").iterdir())) == 2


@pytest.mark.parametrize(
    ("mode", "lag", "service"),
    [
        ("active", None, "service=mail"),
        ("passive", 60, "service=mail-any"),
        ("passive", 61, None),
        ("passive", None, None),
        *((mode, 0, None) for mode in ("closed", "former", "closing", "promoting")),
    ],
)
def test_of_two_sites_only_a_current_directory_counts(expired, monkeypatch, tmp_path, *, mode, lag, service):
    site = expired.program.site
    monkeypatch.setattr(site, "read", lambda: site.State(site.Mode(mode), valid_until=site.now() + 20))
    status = json.dumps({"mode": mode, "directory": {"lag_seconds": lag}})
    monkeypatch.setattr(expired.program.commands, "output", lambda *_command: status)
    assert expired(("a.test/anna", "anna@a.test")) == 0
    assert (tmp_path / "a.test/anna").exists() == (service is None)
    assert expired.asked[:1] == ([service] if service else [])
    assert any("pg_last_xact_replay_timestamp" in text for text in expired.asked) == (service == "service=mail-any")
