"""ha_mail.tls, with real handshakes."""

import concurrent.futures
import shutil
import socket
import ssl

import pytest

from ha_mail import tls
from node.tests.archive_site import write_certificates


@pytest.fixture(name="nodes", autouse=True)
def fixture_nodes(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write_certificates({name: tmp_path / name for name in ("mail1", "mail2", "renewed")})
    write_certificates({"mail1": tmp_path / "foreign"})


def exchange(client, server, name="mail1"):
    """What the client receives. In TLS 1.3 it learns of a refusal only when it reads."""

    def serve():
        with server.wrap_socket(far, server_side=True) as secured:
            secured.sendall(b"hello")

    near, far = socket.socketpair()
    with near, far, concurrent.futures.ThreadPoolExecutor(1) as pool:
        near.settimeout(10)
        far.settimeout(10)
        pool.submit(serve)
        with client.wrap_socket(near, server_hostname=name) as secured:
            return secured.recv(5)


def public_server(directory):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(f"{directory}/node.crt", f"{directory}/node.key")
    return context


def test_a_server_accepts_only_nodes_and_only_tls_1_3():
    server = tls.mutual("mail1", server=True)
    assert exchange(tls.mutual("mail2"), server) == b"hello"
    shutil.copy("mail1/ca.crt", "foreign")
    old = tls.mutual("mail2")
    old.minimum_version = old.maximum_version = ssl.TLSVersion.TLSv1_2
    for client in (tls.trusting("mail1/ca.crt"), tls.mutual("foreign"), old):
        with pytest.raises((ssl.SSLError, ConnectionError)):
            exchange(client, server)


@pytest.mark.parametrize("server", ["foreign", "mail2"])
def test_a_client_checks_the_ca_and_the_name(server):
    for client in (tls.mutual("mail2"), tls.trusting("mail2/ca.crt")):
        assert exchange(client, public_server("mail1")) == b"hello"
        with pytest.raises(ssl.SSLCertVerificationError):
            exchange(client, public_server(server))
    assert exchange(tls.unverified(), public_server(server)) == b"hello"


def test_a_renewal_takes_effect_when_key_and_certificate_match(capsys):
    contexts, client = tls.Contexts("mail1"), tls.mutual("mail2")
    assert contexts.get(server=True) is contexts.get(server=True) is not contexts.get()
    shutil.copy("renewed/node.key", "mail1")
    for _ in range(3):
        assert exchange(client, contexts.get(server=True)) == b"hello"
    assert capsys.readouterr().out.count("keeping the previous certificate") == 1
    shutil.copy("renewed/node.crt", "mail1")
    assert exchange(client, contexts.get(server=True), "renewed") == b"hello"
    shutil.rmtree("mail1")
    assert exchange(client, contexts.get(server=True), "renewed") == b"hello"
    assert capsys.readouterr().out.count("keeping the previous certificate") == 1


def test_files_that_were_never_usable_are_an_error():
    shutil.copy("mail2/node.key", "mail1")
    with pytest.raises(ssl.SSLError):
        tls.Contexts("mail1").get()
    with pytest.raises(FileNotFoundError):
        tls.Contexts("nowhere").get()
