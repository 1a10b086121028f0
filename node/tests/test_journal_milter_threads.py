"""The milter reuses its threads, and still serves any number of connections at once."""

import contextlib
import os
import socket
import threading
import time

from ha_mail.postfix.journal import milter

GREETING = b"O" + milter.OPTIONS.pack(6, 0, 0)


def test_threads_are_reused_and_no_connection_waits_for_another(tmp_path, monkeypatch):
    used, handle = set(), milter.Conversation.handle
    monkeypatch.setattr(
        milter.Conversation, "handle", lambda self: used.add(threading.current_thread()) or handle(self)
    )

    def round_of(count):
        with contextlib.ExitStack() as stack:
            for _ in range(count):
                client = stack.enter_context(socket.socket(socket.AF_UNIX))
                client.settimeout(20)
                client.connect(str(tmp_path / "milter"))
                client.sendall(len(GREETING).to_bytes(4) + GREETING)
                assert client.recv(100)[4:5] == b"O"

    with socket.create_server(str(tmp_path / "milter"), family=socket.AF_UNIX) as listener:
        server = milter.Server(os.dup(listener.fileno()), None)
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    try:
        round_of(30)
        deadline = time.monotonic() + 20
        while sum(thread.is_alive() for thread in used) > milter.MAX_IDLE_THREADS:
            assert time.monotonic() < deadline
            time.sleep(0.01)
        round_of(milter.MAX_IDLE_THREADS)
        assert len(used) == 30
    finally:
        server.shutdown()
        server.server_close()
