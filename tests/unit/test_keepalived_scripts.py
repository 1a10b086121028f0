"""The shell programs of role keepalived: what vrrp-check asks of services, and what vrrp-notify keeps of transitions."""

import os
import socket
import subprocess
import threading
import time

import pytest


@pytest.mark.parametrize(
    "words, question, answer, healthy",
    [
        (["http", "/alive"], b"GET /alive HTTP/1.0\r\n\r\n", b"HTTP/1.0 200 OK\r\n\r\n", True),
        (["http", "/alive"], b"GET /alive HTTP/1.0\r\n\r\n", b"HTTP/1.0 503 no\r\n\r\n", False),
        (["ping"], b"PING\n", b"PONG\n", True),
        (["ping"], b"PING\n", b"directory lookups fail\n", False),
        (["ping"], b"PING\n", b"", False),
    ],
    ids=str,
)
def test_a_service_is_healthy_when_it_says_so(stand_ins, words, question, answer, healthy):
    heard = []

    def serve():
        with server.accept()[0] as peer:
            while len(b"".join(heard)) < len(question):
                heard.append(peer.recv(100))
            peer.sendall(answer)

    program = stand_ins.program("roles/keepalived/files/vrrp-check")
    with socket.create_server(("127.0.0.1", 0)) as server:
        words = [words[0], "127.0.0.1", str(server.getsockname()[1]), *words[1:]]
        thread = threading.Thread(target=serve)
        thread.start()
        code, _said = stand_ins.run(program, *words)
        thread.join()
    assert b"".join(heard) == question and (code == 0) is healthy
    assert stand_ins.run(program, *words)[0] != 0, "nobody listens"


def test_the_last_transition_of_each_instance_is_kept(stand_ins, tmp_path):
    stand_ins.put("logger", f"cat >>{tmp_path}/log")
    kept = tmp_path / "vrrp"
    kept.mkdir()
    os.mkfifo(tmp_path / "fifo")
    program = stand_ins.program("roles/keepalived/files/vrrp-notify", ("/run/ha-mail/vrrp", kept))

    def until(wanted):
        end = time.monotonic() + 30
        while {path.name: path.read_text().split()[:2] for path in kept.glob("[a-z]*")} != wanted:
            assert time.monotonic() < end, list(kept.iterdir())
            time.sleep(0.05)

    with subprocess.Popen([program, tmp_path / "fifo"], env={"PATH": stand_ins.path}) as process:
        try:
            with open(tmp_path / "fifo", "w", encoding="ascii") as fifo:

                def tell(text):
                    fifo.write(text)
                    fifo.flush()

                tell(
                    'INSTANCE "seat1" BACKUP 204\nINSTANCE "seat2" MASTER 254\nGROUP "all" MASTER 0\nINSTANCE "../x" MASTER 1\n'
                )
                until({"seat1": ["BACKUP", "204"], "seat2": ["MASTER", "254"]})
                since = (kept / "seat1").read_text().split()[2]
                # A reload repeats the state; what is news of a master is no state.
                tell(
                    'INSTANCE "seat1" BACKUP 154\nINSTANCE "seat1" MASTER_RX_LOWER_PRI 154\nINSTANCE "seat2" DELETED 0\n'
                )
                until({"seat1": ["BACKUP", "154"]})
                assert (kept / "seat1").read_text().split()[2] == since
        finally:
            process.kill()
    assert "seat2 MASTER priority 254 at " in (tmp_path / "log").read_text()
