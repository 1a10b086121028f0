"""Which sessions a revocation closes. tests/e2e/test_password_reset.py uses the real daemons."""

import json
import random
import signal
import socket
import subprocess
import sys
import threading

import pytest

from ha_mail import Problem
from ha_mail.dovecot.sessions import replicas, revocation, submission

ANNA, BEN = "anna@a.test", "ben@a.test"
SMTPD = "import sys; open('/proc/self/comm', 'w').write('smtpd'); print(flush=True); sys.stdin.read()"


@pytest.mark.parametrize("seed", range(20))
def test_a_process_has_only_the_login_of_its_current_client(seed):
    draw, lines, expected = random.Random(seed), ["", "{}", '{"MESSAGE": [255]}'], {}
    for _step in range(30):
        pid, user = draw.randrange(4), draw.choice([ANNA, BEN])
        login = "stats: " + json.dumps({"fields": {"user": user, "remote_pid": pid}})
        message = draw.choice([login, f"warning: {login}", login[:-5], "connect from x", "disconnect from x"])
        lines.append(json.dumps({"MESSAGE": message, "_PID": "99" if message == login else str(pid)}))
        if message == login:
            expected[pid] = user
        elif "connect" in message:
            expected.pop(pid, None)
        assert submission.parse_logins(lines) == expected


@pytest.mark.parametrize(
    ("logins", "is_closed"),
    [([ANNA, None], True), ([None, ANNA], True), ([None, None], True), ([BEN, BEN], False), ([None, BEN], False)],
)
def test_only_a_known_other_account_stays_connected(monkeypatch, logins, is_closed):
    answers, output = iter(logins), revocation.commands.output
    monkeypatch.setattr(revocation, "GRACE_SECONDS", 0)
    monkeypatch.setattr(replicas, "wait_for", lambda _position: None)
    monkeypatch.setattr(revocation.commands, "output", lambda *argv: "" if argv[0] == "doveadm" else output(*argv))
    monkeypatch.setattr(submission, "logins", lambda pids: dict.fromkeys(pids, user) if (user := next(answers)) else {})
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()):
        ports = [server.getsockname()[1]]
        with server.accept()[0] as accepted:
            command = [sys.executable, "-Sc", SMTPD]
            smtpd = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=accepted)
        with smtpd:
            smtpd.stdout.readline()
            assert [one.pid for one in submission.connections(ports)] == [smtpd.pid]
            revocation.revoke([{"address": ANNA, "mailbox": None}], "0/1", "/srv/mail", ports)
            assert bool(submission.connections(ports)) != is_closed


@pytest.mark.parametrize(("mailbox", "is_closed"), [("anna", True), ("ann", False)])
def test_a_session_that_dovecot_does_not_list_is_found_by_its_files(monkeypatch, tmp_path, mailbox, is_closed):
    monkeypatch.setattr(revocation, "GRACE_SECONDS", 0)
    monkeypatch.setattr(replicas, "wait_for", lambda _position: None)
    monkeypatch.setattr(revocation.commands, "output", lambda *_argv: "")
    (tmp_path / "anna").mkdir()
    command = [sys.executable, "-Sc", SMTPD.replace("smtpd", "imap")]
    with (
        (tmp_path / "anna/index").open("w") as index,
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=index) as imap,
    ):
        imap.stdout.readline()
        threading.Thread(target=imap.wait).start()  # a zombie would count as a session
        revocation.revoke([{"address": ANNA, "mailbox": mailbox}], "0/1", str(tmp_path), [])
    assert imap.returncode == (-signal.SIGTERM if is_closed else 0)


def test_a_reused_process_that_outlives_its_session_is_no_failure(monkeypatch, tmp_path):
    monkeypatch.setattr(revocation, "GRACE_SECONDS", 0)
    monkeypatch.setattr(revocation, "EXIT_SECONDS", 3)
    monkeypatch.setattr(replicas, "wait_for", lambda _position: None)
    command = [sys.executable, "-Sc", SMTPD.replace("smtpd", "imap")]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as imap:
        imap.stdout.readline()
        threading.Thread(target=imap.wait).start()
        # The session ends with its proxy, so the kick finds nobody.
        listings = iter([json.dumps([{"username": ANNA, "service": "imap", "pid": imap.pid}])])
        monkeypatch.setattr(revocation.commands, "output", lambda *argv: next(listings, "") if "who" in argv else "")
        monkeypatch.setattr(revocation.commands, "run", lambda *_argv: None)
        revocation.revoke([{"address": ANNA, "mailbox": "anna"}], "0/1", str(tmp_path), [])


def test_a_lagging_replica_is_a_failure_and_a_dead_one_is_not(monkeypatch, tmp_path):
    (tmp_path / "services").write_text("[mail-any]\nhost=db1,db2\n")
    answers = {"db1": True, "db2": None}
    monkeypatch.setattr(replicas, "SERVICE_FILE", tmp_path / "services")
    monkeypatch.setattr(replicas, "TIMEOUT_SECONDS", -1)
    monkeypatch.setattr(replicas, "_has_replayed", lambda parameters, _position: answers[parameters["host"]])
    replicas.wait_for("0/1")
    answers["db2"] = False
    with pytest.raises(Problem, match="lagging database at db2"):
        replicas.wait_for("0/1")
    answers.update(db1=None, db2=None)
    with pytest.raises(Problem, match="no database that answers"):
        replicas.wait_for("0/1")
