"""What check-postfix says of a Postfix, which a test plays: its ports, its processes and what it asks before it delivers."""

import os
import shutil
import socket
import ssl
import subprocess
import sys
import threading
import time

import pytest

HEADER = b"\r\n\r\n\0\r\nQUIT\n\x20\x00\x00\x00"  # PROXY protocol, version 2, LOCAL


@pytest.fixture(name="program")
def fixture_program(load, monkeypatch):
    module = load("node/bin/check-postfix")
    monkeypatch.setattr(module, "TIMEOUT", 2)
    return module


@pytest.fixture(name="certificates", scope="module")
def fixture_certificates(tmp_path_factory):
    """Two certificates, each in one file with its key."""
    made = []
    for name in ("ours", "other"):
        place = tmp_path_factory.mktemp("tls") / f"{name}.pem"
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:prime256v1",
                "-nodes",
                "-subj",
                f"/CN={name}.test",
                "-keyout",
                f"{place}.key",
                "-out",
                place,
            ],
            check=True,
            capture_output=True,
        )
        place.write_text(place.read_text() + (place.parent / f"{place.name}.key").read_text())
        made.append(str(place))
    return made


class Port:
    """A port of a Postfix, for one session. :param proxied: it wants a PROXY header; :param login: "", "inside" TLS or "before" it"""

    def __init__(self, certificate, proxied=False, implicit_tls=False, login="", ehlo=250):
        self.mail_reply = b"250 Ok\r\n"
        self.proxied, self.implicit_tls, self.login, self.ehlo = proxied, implicit_tls, login, ehlo
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(certificate)
        self.server = socket.create_server(("127.0.0.1", 0))
        self.server.settimeout(10)
        self.number = self.server.getsockname()[1]
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()

    def serve(self):
        """Until the client has left."""
        peer = self.server.accept()[0]
        try:
            if self.proxied and peer.recv(len(HEADER), socket.MSG_WAITALL) != HEADER:
                return
            inside = self.implicit_tls
            if inside:
                peer = self.context.wrap_socket(peer, server_side=True)
            peer.sendall(b"220 mail.test ESMTP\r\n")
            while line := peer.recv(1000).upper():
                if line.startswith(b"EHLO"):
                    offers = ["mail.test"] + (
                        ["AUTH PLAIN"] if self.login and (inside or self.login == "before") else []
                    )
                    offers += [] if inside else ["STARTTLS"]
                    peer.sendall(
                        "".join(f"{self.ehlo}-{offer}\r\n" for offer in offers).encode()
                        + f"{self.ehlo} SIZE\r\n".encode()
                    )
                elif line.startswith(b"MAIL"):
                    peer.sendall(self.mail_reply)
                elif line.startswith(b"STARTTLS"):
                    peer.sendall(b"220 go on\r\n")
                    peer, inside = self.context.wrap_socket(peer, server_side=True), True
                else:
                    peer.sendall(b"221 bye\r\n")
        except OSError:
            pass  # it has left without a word
        finally:
            peer.close()

    def close(self):
        """Wait for its end."""
        self.thread.join()
        self.server.close()


@pytest.mark.parametrize(
    "kind",
    [{}, {"proxied": True}, {"proxied": True, "login": True}, {"proxied": True, "implicit_tls": True, "login": True}],
    ids=str,
)
def test_a_port_that_serves_what_it_should(program, certificates, kind):
    port = Port(certificates[0], **kind | {"login": "inside" if kind.get("login") else ""})
    program.check_port(port.number, certificates[0], **{"proxied": False} | kind)
    port.close()


@pytest.mark.parametrize(
    "which, port, said",
    [
        (1, {}, r"serves another certificate than .*ours.pem; try: systemctl reload postfix"),
        (0, {"login": "before"}, "offers AUTH before TLS"),
        (0, {"login": "inside"}, "offers AUTH inside TLS: True; expected: False"),
        (0, {"ehlo": 451}, r"(?s)answers EHLO with 451 .*does the directory answer"),
        (0, {"proxied": True}, r"port \d+: .*; see: journalctl -u postfix"),
    ],
    ids=str,
)
def test_one_that_does_not(program, certificates, which, port, said):
    made = Port(certificates[which], **port)
    with pytest.raises(program.Problem, match=said):
        program.check_port(made.number, certificates[0], proxied=False)
    made.close()


def test_somebody_has_to_deliver(program, monkeypatch, tmp_path):
    master = tmp_path / "master.pid"
    monkeypatch.setattr(program, "MASTER_PID", str(master))
    monkeypatch.setattr(program, "SETTLED", 0.5)
    with pytest.raises(program.Problem, match="no running master"):
        program.check_queue_manager()
    for name in ("qmgr", "pickup"):
        shutil.copy(shutil.which("sleep"), tmp_path / name)
    with subprocess.Popen(
        ["sh", "-c", f"{tmp_path}/pickup 60 & {tmp_path}/$0 60 & echo; wait", "qmgr"],
        stdout=subprocess.PIPE,
        start_new_session=True,
    ) as process:
        try:
            process.stdout.readline()
            master.write_text(f"  {process.pid}\n")
            time.sleep(0.7)
            program.check_queue_manager()
            monkeypatch.setattr(program, "SETTLED", 1000)
            with pytest.raises(
                program.Problem, match=r"no qmgr has been running for 1000 s under the master \(found: pickup, qmgr\)"
            ):
                program.check_queue_manager()
        finally:
            os.killpg(process.pid, 9)


def test_what_is_asked_before_a_delivery_has_to_answer(program, monkeypatch, tmp_path):
    monkeypatch.setattr(program, "REPEATS", str(tmp_path / "repeats"))
    with pytest.raises(program.Problem, match="does not answer"):
        program.check_repeats()
    server = socket.socket(socket.AF_UNIX)
    server.bind(program.REPEATS)
    server.listen()
    questions = []

    def answer():
        for words in (b"33:OK PREPEND X-HA-Mail-Repeated: he,", b"11:TEMP no one,"):
            with server.accept()[0] as peer:
                questions.append(peer.recv(100))
                peer.sendall(words)

    thread = threading.Thread(target=answer)
    thread.start()
    program.check_repeats()
    with pytest.raises(program.Problem, match="answers b'11:TEMP no one,', expected OK"):
        program.check_repeats()
    thread.join()
    server.close()
    assert questions == [b"22:repeated healthcheck -,"] * 2


def test_all_that_is_wrong_is_said(program, monkeypatch, capsys, certificates):
    monkeypatch.setattr(
        sys,
        "argv",
        [
            "check-postfix",
            "--smtp=1",
            "--submission=2",
            "--submissions=3",
            "--submissions=5",
            "--health=4",
            f"--certificate={certificates[0]}",
        ],
    )
    checks = ["check_configuration", "check_restart_table", "check_queue_manager", "check_repeats"]
    for name in checks:
        monkeypatch.setattr(program, name, lambda: None)
    asked = []

    def check_port(port, _certificate, **kind):
        asked.append((port, kind))
        if port in wrong:
            raise program.Problem(f"port {port} is wrong")

    monkeypatch.setattr(program, "check_port", check_port)
    wrong = ()
    assert program.main() == 0 and capsys.readouterr().out == "healthy\n"
    assert asked == [(4, {"proxied": False})] + [
        (port, {"proxied": True, "implicit_tls": implicit_tls, "login": login})
        for port, implicit_tls, login in ((1, False, False), (2, False, True), (3, True, True), (5, True, True))
    ]
    wrong = (1, 3)
    assert program.main() == 1 and capsys.readouterr().out == "port 1 is wrong\nport 3 is wrong\n"


def test_a_missing_restart_table_is_a_fault(program, monkeypatch, tmp_path):
    monkeypatch.setattr(program.smtpd_restart, "TABLE", str(tmp_path / "restart.lmdb"))
    with pytest.raises(program.Problem, match="is missing"):
        program.check_restart_table()
    (tmp_path / "restart.lmdb").touch()
    program.check_restart_table()


RESOLVED = "postfix/postlog: warning: not owned by root: /var/spool/postfix/etc/resolv.conf\n"


def postfix_check_prints(program, monkeypatch, stderr, code=0):
    monkeypatch.setattr(program.commands, "run", lambda *argv: subprocess.CompletedProcess(argv, code, "", stderr))


@pytest.mark.parametrize(
    "stderr",
    [
        "",
        RESOLVED,
        RESOLVED.replace("postfix/etc", "postfix/./etc"),
        "postfix/postlog: warning: /var/spool/postfix/etc/hosts and /etc/hosts differ\n",
    ],
)
def test_copies_for_the_unused_chroot_are_no_fault(program, monkeypatch, stderr):
    postfix_check_prints(program, monkeypatch, stderr)
    assert program.check_configuration() is None


@pytest.mark.parametrize(
    "stderr, code, found",
    [
        ("warning: not owned by root: /etc/postfix/main.cf\n", 0, "warning: not owned by root: /etc/postfix/main.cf;"),
        ("warning: not owned by postfix: /var/spool/postfix/active\n", 0, "warning: not owned by postfix: /var/spool"),
        ("", 1, "exit code 1;"),
    ],
)
def test_other_findings_of_postfix_check_are_faults(program, monkeypatch, stderr, code, found):
    postfix_check_prints(program, monkeypatch, RESOLVED + stderr, code)
    with pytest.raises(program.Problem, match=f"finds: {found}"):
        program.check_configuration()


def test_a_failing_milter_is_found_at_mail_from(program, certificates):
    healthy, failing = Port(certificates[0]), Port(certificates[0])
    failing.mail_reply = b"451 4.7.1 Service unavailable\r\n"
    program.check_milters(healthy.number)
    with pytest.raises(program.Problem, match=r"answers MAIL FROM with 451 .*journalctl -u rspamd"):
        program.check_milters(failing.number)
    healthy.close()
    failing.close()


def test_a_stopped_tunnel_is_a_fault_only_where_one_is_installed(program, monkeypatch, tmp_path):
    monkeypatch.setattr(program, "TUNNEL_UNIT", str(tmp_path / "unit"))
    monkeypatch.setattr(program, "TUNNEL_SOCKETS", str(tmp_path / "sockets"))
    program.check_tunnel()
    (tmp_path / "unit").touch()
    with pytest.raises(program.Problem, match="found no socket"):
        program.check_tunnel()
    (tmp_path / "sockets").mkdir()
    (tmp_path / "sockets/192.0.2.201").touch()
    program.check_tunnel()
