"""The tunnel passes bytes and closures on unchanged, and only to a seat with the right certificate."""

import contextlib
import random
import socket
import ssl
import subprocess
import threading

import pytest

from ha_mail.postfix import lmtp_tunnel

SEAT, OTHER_SEAT = "127.0.0.1", "127.0.0.2"
GREETING = b"220 ready\r\n"


def certificate(path):
    options = f"req -x509 -newkey ed25519 -nodes -subj /CN=seat -addext subjectAltName=IP:{SEAT}"
    subprocess.run(
        ["openssl", *options.split(), "-keyout", f"{path}.key", "-out", path], check=True, capture_output=True
    )


class Site:
    """A seat that greets and echoes one line, and a tunnel to it."""

    def __init__(self, folder, address):
        self.path, self.ca, self.ended = f"{folder}/{address}", folder / "ca", threading.Event()
        certificate(self.ca)
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(self.ca, f"{self.ca}.key")
        self.listener = socket.create_server((address, 0))
        self.tunnel = lmtp_tunnel.Tunnel(str(folder), self.listener.getsockname()[1], [address], str(self.ca))

    def _serve(self):
        with contextlib.suppress(OSError), self.context.wrap_socket(self.listener.accept()[0], True) as seat:
            seat.sendall(GREETING)
            seat.sendall(seat.makefile("rb").readline())
        self.ended.set()

    def connect(self, is_served=True):
        if is_served:
            threading.Thread(target=self._serve, daemon=True).start()
        with socket.socket(socket.AF_UNIX) as client:
            client.settimeout(10)
            client.connect(self.path)
            self.tunnel.accept(10)
            return client.makefile("rwb")


@pytest.fixture(name="folder")
def fixture_folder(tmp_path_factory):
    return tmp_path_factory.mktemp("t")  # the path of a socket has to be short


@pytest.mark.parametrize("length", [0, 16383, 16384, 3_000_000])
def test_bytes_and_the_closure_of_the_seat_pass_unchanged(folder, length):
    line = random.Random(length).randbytes(length).replace(b"\n", b" ") + b"\n"
    with Site(folder, SEAT).connect() as stream:
        assert stream.readline() == GREETING
        stream.write(line)
        stream.flush()
        assert stream.read() == line


def test_a_client_that_leaves_frees_the_seat(folder):
    site = Site(folder, SEAT)
    with site.connect() as stream:
        assert stream.readline() == GREETING
    assert site.ended.wait(10)


def test_the_certificate_has_to_name_the_seat(folder):
    with Site(folder, OTHER_SEAT).connect() as stream:
        assert b"421 4.4.1 No connection to the seat 127.0.0.2: [SSL: CERTIFICATE_VERIFY_FAILED]" in stream.read()


def test_only_the_present_ca_is_trusted(folder):
    site = Site(folder, SEAT)
    with site.connect() as stream:
        assert stream.readline() == GREETING
    certificate(site.ca)
    with site.connect() as stream:
        assert b"CERTIFICATE_VERIFY_FAILED" in stream.read()


def test_a_frozen_or_absent_seat_defers(folder, monkeypatch):
    monkeypatch.setattr(lmtp_tunnel, "CONNECT_SECONDS", 0.1)
    site = Site(folder, SEAT)
    for _state in ("frozen", "absent"):
        with site.connect(is_served=False) as stream:
            assert stream.read().startswith(b"421 4.4.1 ")
        site.listener.close()
