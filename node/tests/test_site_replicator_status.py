"""The site agent's kept connections to the replicator."""

import socket
import threading

import pytest

from ha_mail import http_server
from ha_mail.sites.mail import ReplicatorStatus


def test_a_connection_is_kept_and_replaced_but_an_answer_is_never_reused():
    requests = []

    class Handler(http_server.Handler):
        def do_GET(self):
            requests.append(self.connection)
            self.respond(200, len(requests))

    with http_server.Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        status = ReplicatorStatus(server.server_address[1])
        assert [status.read(), status.read()] == [1, 2]
        requests[-1].shutdown(socket.SHUT_RDWR)
        assert status.read() == 3
        assert requests[0] is requests[1] is not requests[2]
        server.shutdown()
        requests[-1].shutdown(socket.SHUT_RDWR)
    with pytest.raises(ConnectionError):
        status.read()
