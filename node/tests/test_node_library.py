"""The package ha_mail, which the programs of several roles share on a node."""

import os
import pathlib
import socket
import subprocess
import threading
import time

import pytest

import ha_mail
from ha_mail import commands, files, keepalived, maintenance, processes, sockets

CONFIGURATION = (
    pathlib.Path(__file__).resolve().parents[2]
    / "tests/unit/plugins/module_utils/fixtures/twin_state/mail1.keepalived.conf"
)


def test_a_command_that_ends_says_how():
    done = commands.run("sh", "-c", "echo out; echo wrong >&2; exit 3")
    assert (done.stdout, done.stderr, done.returncode) == ("out\n", "wrong\n", 3)
    assert commands.output("echo", "out") == "out\n"


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["sh", "-c", "echo wrong >&2; exit 3"], "sh -c echo wrong >&2; exit 3: exit code 3, wrong"),
        (["false"], "false: exit code 1, "),
        (["sleep", "9"], "sleep 9: no end after 0.2 s."),
        (["/nowhere/x"], "/nowhere/x: No such file or directory."),
    ],
)
def test_a_command_that_does_not_work_is_a_sentence(words, said):
    with pytest.raises(ha_mail.Problem) as found:
        commands.output(*words, seconds=0.2)
    assert str(found.value) == said


def test_a_file_is_whole_or_not_there(tmp_path):
    place = tmp_path / "state"
    assert files.read_word(str(place)) == ""
    for durable, text in ((False, "drain\n"), (True, "ready\n")):
        files.replace(str(place), text, durable)
        assert place.read_text() == text and place.stat().st_mode & 0o777 == 0o644
    assert [path.name for path in tmp_path.iterdir()] == ["state"]
    assert files.read_word(str(place)) == "ready"


@pytest.mark.parametrize(
    "text, state",
    [
        ("", "ready"),
        ("ready\n", "ready"),
        ("drain", "drain"),
        (" maint \n", "maint"),
        ("holiday", None),
        ("DRAIN", None),
    ],
)
def test_states(text, state, tmp_path):
    assert maintenance.parse_state(text) == state
    (tmp_path / "state").write_text(text)
    assert maintenance.read_state(str(tmp_path / "state"))[0] == state


def test_a_state_that_cannot_be_read_says_why(tmp_path):
    assert maintenance.read_state(str(tmp_path / "nowhere")) == ("ready", "")
    state, wrong = maintenance.read_state(str(tmp_path))
    assert state is None and wrong.startswith(
        f"{tmp_path}: Is a directory, expected a file with one of ready, drain, maint. Set it with: "
    )


class Daemon:
    """Answers once, in pieces."""

    def __init__(self, server, *pieces, pause=0.05):
        self.server, self.pieces, self.pause, self.heard = server, pieces, pause, b""
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()

    def serve(self):
        peer = self.server.accept()[0]
        with peer:
            self.heard = peer.recv(100)
            for piece in self.pieces:
                time.sleep(self.pause)
                try:
                    peer.sendall(piece)
                except OSError:
                    break

    def close(self):
        self.thread.join()
        self.server.close()


def test_a_daemon_is_asked_over_tcp_and_by_a_path(tmp_path):
    local = socket.socket(socket.AF_UNIX)
    local.bind(str(tmp_path / "door"))
    local.listen()
    for server in (socket.create_server(("127.0.0.1", 0)), local):
        # Empty writes delay the rest, which a client on a busy machine would read together with the answer.
        daemon = Daemon(server, b"PO", b"NG\n", *[b""] * 20, b"more")
        assert sockets.ask(server.getsockname(), b"PING\n", b"\n", 5) == b"PONG\n" and daemon.heard == b"PING\n"
        daemon.close()
    daemon = Daemon(socket.create_server(("127.0.0.1", 0)), b"PO")
    assert sockets.ask(daemon.server.getsockname(), b"PING\n", b"\n", 5) == b"PO"
    daemon.close()
    with pytest.raises(FileNotFoundError):
        sockets.ask(str(tmp_path / "nowhere"), b"PING\n", b"\n", 5)


def test_the_deadline_is_for_the_whole_answer():
    daemon = Daemon(socket.create_server(("127.0.0.1", 0)), *[b"P"] * 10, pause=0.2)
    started = time.monotonic()
    with pytest.raises(TimeoutError):
        sockets.ask(daemon.server.getsockname(), b"PING\n", b"\n", 0.5)
    assert time.monotonic() - started < 1.5
    daemon.close()


def test_processes_are_found_by_name_with_what_they_have_open(tmp_path):
    with subprocess.Popen(["sleep", "60"], stdin=subprocess.PIPE, stdout=open(tmp_path / "out", "w")) as process:
        try:
            inode = os.fstat(process.stdin.fileno()).st_ino
            # The kernel gives a process its new name a moment after its parent hears that it has begun.
            deadline = time.monotonic() + 10
            while process.pid not in (found := dict(processes.named("sleep"))) and time.monotonic() < deadline:
                time.sleep(0.01)
            assert found[process.pid]["0"] == f"pipe:[{inode}]" and found[process.pid]["1"] == str(tmp_path / "out")
            assert process.pid not in dict(processes.named("slee"))
        finally:
            process.kill()


def test_instances_of_a_configuration_that_our_template_made():
    text = CONFIGURATION.read_text(encoding="utf-8")
    found = keepalived.instances(text)
    assert found["seat01"] == ["10.77.1.201"] and "seat1" not in found and len(found) == text.count("\nvrrp_instance ")
    both = "vrrp_instance a {\n    virtual_ipaddress {\n        192.0.2.1/32\n    }\n    virtual_ipaddress_excluded {\n        2001:db8::1/128\n    }\n}\n"
    assert keepalived.instances(both + both.replace(" a ", " b ").replace("2.1/", "2.2/")) == {
        "a": ["192.0.2.1", "2001:db8::1"],
        "b": ["192.0.2.2", "2001:db8::1"],
    }


def test_how_long_others_wait():
    text = "global_defs {\n    vrrp_down_timer_adverts 3\n}\nvrrp_instance a {\n    advert_int 0.2\n}\n"
    assert keepalived.takeover(text) == pytest.approx(0.6)
    assert 0.3 <= keepalived.takeover(CONFIGURATION.read_text(encoding="utf-8")) <= 3
    with pytest.raises(ValueError, match=r"found no vrrp_down_timer_adverts; run site\.yml"):
        keepalived.takeover("")
