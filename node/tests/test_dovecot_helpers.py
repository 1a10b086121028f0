"""What looks after Dovecot on a node: connections to another node's database, clients that are gone, and what is heard of its health."""

import socket
import threading

import pytest


def test_whoever_asks_another_database_comes_home(stand_ins, tmp_path):
    """The shell has a kill of its own, which is called in its place."""
    program = stand_ins.program(
        "roles/dovecot/files/directory-homing", ("        kill ", "        end "), ("/proc/", f"{tmp_path}/")
    )
    commands = ("/usr/lib/dovecot/auth\0-o\0x=y", "/usr/lib/dovecot/auth", "dovecot/auth\0-w", "proxymap\0-t\0unix")
    for pid, words in enumerate(commands, 69):
        (tmp_path / str(pid)).mkdir()
        (tmp_path / str(pid) / "cmdline").write_text(f"{words}\0", encoding="ascii")
    stand_ins.put("end")
    stand_ins.put("id", '[ "$2" = dovecot ] && echo 107')
    stand_ins.put("pg_isready", '[ "$2" = --host=/run/postgresql ]')
    stand_ins.put(
        "ss",
        """echo '0 0 192.0.2.21:40 192.0.2.22:5432 users:(("auth",pid=71,fd=9),("auth",pid=71,fd=12)) uid:107 ino:5'
echo '0 0 192.0.2.21:39 192.0.2.22:5432 users:(("auth",pid=70,fd=9),("auth",pid=69,fd=9))'
echo '0 0 192.0.2.21:41 192.0.2.22:5432 users:(("proxymap",pid=72,fd=9))'
echo '0 0 192.0.2.21:42 192.0.2.22:5432 users:(("postgres",pid=73,fd=9))'""",
    )
    code, said = stand_ins.run(program, "5432", "/run/postgresql")
    assert code == 0 and [line.split()[0] for line in said.splitlines()] == ['<5>"auth",pid=71', '<5>"proxymap",pid=72']
    assert [line for line in stand_ins.asked() if line.startswith("end")] == ["end 71", "end 72"], (
        "the first process of auth stays"
    )
    # This node's own does not answer, or it has none.
    assert stand_ins.run(program, "5432", "/nowhere") == stand_ins.run(program, "5432") == (0, "")
    # Neither Dovecot nor Postfix owns a connection.
    stand_ins.put("id", "echo 10")
    assert stand_ins.run(program, "5432", "/run/postgresql") == (0, "")


def test_an_imap_process_is_an_orphan_when_it_does_not_watch_a_client_that_is_gone(load, monkeypatch, tmp_path):
    program = load("node/bin/dovecot-orphans")
    monkeypatch.setattr(program, "deserted", lambda: {"501", "504"})
    here, gone = "socket:[501]", "socket:[504]"
    held = {
        71: {"4": "anon_inode:[eventpoll]", "9": here},
        72: {"4": "anon_inode:[eventpoll]", "9": gone},
        73: {"9": "socket:[502]"},
    }
    monkeypatch.setattr(program.processes, "named", lambda name: held.items() if name == "imap" else [])
    for pid, watched in (
        (71, "tfd:        9 events:       19 data: 1\n"),
        (72, "tfd:        7 events:       19 data: 1\n"),
    ):
        (tmp_path / f"{pid}/fdinfo").mkdir(parents=True)
        (tmp_path / f"{pid}/fdinfo/4").write_text("pos:\t0\n" + watched)
    monkeypatch.setattr(
        program,
        "open",
        lambda path, **how: open(path.replace("/proc", str(tmp_path)), **how),  # noqa: SIM115
        raising=False,
    )
    assert list(program.orphans(program.deserted())) == [(72, gone)]
    ended, looks = [], [{72}, {72, 71}]
    monkeypatch.setattr(program, "orphans", lambda _sockets: {(pid, gone) for pid in looks.pop()})
    monkeypatch.setattr(program.time, "sleep", lambda _seconds: None)
    monkeypatch.setattr(program.os, "kill", lambda pid, _signal: ended.append(pid))
    program.main()
    assert ended == [72], "only who is one at both looks"


@pytest.mark.parametrize(
    "said, verdict",
    [
        (b"PONG\n", "PONG"),
        (b"directory lookups fail\n", "directory lookups fail"),
        (b"", "the health service closed the connection"),
    ],
    ids=str,
)
def test_health_is_what_the_service_says(load, capsys, said, verdict):
    program = load("node/bin/dovecot-health-probe")

    def serve():
        with server.accept()[0] as peer:
            peer.recv(100)
            peer.sendall(said)

    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        thread = threading.Thread(target=serve)
        thread.start()
        assert program.main(port) == int(verdict != "PONG") and capsys.readouterr().out == f"{verdict}\n"
        thread.join()
    assert program.main(port) == 1 and capsys.readouterr().out.startswith("no answer from the health service (")
