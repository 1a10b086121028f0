"""HTTPS behind the load balancers, which pass on the client's address in a PROXY v2 header."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import http.client
import ipaddress
import os
import socket
import ssl
import struct
import sys
import threading
import urllib.parse
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import spelling
from ha_mail import configuration, http_server, log, tls
from ha_mail.accounts.password_page import change, page
from ha_mail.help_desk import local_socket

SETTINGS = "/etc/ha-mail/password-page.json"
PROXY_HEADER, PROXY_V2 = struct.Struct(">12sBBH"), (b"\r\n\r\n\0\r\nQUIT\n", 0x21)
# {family and protocol: bytes of an address}
ADDRESS_BYTES = {0x11: 4, 0x21: 16}
CONNECTION_SECONDS, MOST_CONNECTIONS, LARGEST_FORM_BYTES = 30, 100, 10_000
CLOSING_SECONDS = 12


@dataclasses.dataclass(frozen=True)
class Settings:
    """From role password_page."""

    address: str
    port: int
    loadbalancers: list[str]
    service_name: str
    minimum_length: int
    database: dict[str, Any] = dataclasses.field(repr=False)
    tls: str = "/etc/ha-mail/tls"


def read_client(connection: socket.socket) -> str:
    """The source address of a PROXY v2 header; nothing after the header is consumed."""

    def exactly(size: int) -> bytes:
        data = b""
        while len(data) < size:
            if not (piece := connection.recv(size - len(data))):
                raise ConnectionError("found no PROXY header")
            data += piece
        return data

    signature, command, family, length = PROXY_HEADER.unpack(exactly(PROXY_HEADER.size))
    if (signature, command) != PROXY_V2 or length < ADDRESS_BYTES.get(family, 2**16):
        raise ConnectionError("found no PROXY header")
    return str(ipaddress.ip_address(exactly(length)[: ADDRESS_BYTES[family]]))


@functools.lru_cache(maxsize=1)
def _context(directory: str, _changed: int) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(f"{directory}/service.crt", f"{directory}/service.key")
    return context


class Handler(http_server.Handler):
    """One request for each connection, so that the time limit holds."""

    server: Server

    def version_string(self) -> str:
        """No versions for strangers."""
        return "ha-mail"

    def _send(self, status: int, body: bytes) -> None:
        self.send_response(status)
        for name, value in {**page.HEADERS, "Content-Length": str(len(body)), "Connection": "close"}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def _send_form(self, status: int, address: str = "", alert: str = "") -> None:
        settings = self.server.settings
        self._send(status, page.form_page(settings.service_name, settings.minimum_length, address, alert))

    def do_GET(self) -> None:
        """Browsers and password managers ask for the well-known path."""
        path = self.path.partition("?")[0]
        if path == page.APP_PATH:
            self._send(200, page.app_page(self.server.settings.service_name))
        else:
            self._send_form(200 if path in ("/", "/.well-known/change-password") else 404)

    def _manage_app_passwords(self, address: str, form: dict[str, str]) -> None:
        settings, action = self.server.settings, form.get("action", "")
        try:
            if not page.has_login(form):
                raise change.Refusal(400, page.NO_LOGIN)
            account = change.authenticate(spelling.address(address), form["old"], self.client_address[0])
            password, listed = change.manage_app_passwords(settings.database, account, action, form.get("name", ""))
        except change.Refusal as refusal:
            self._send(refusal.status, page.app_page(settings.service_name, address, str(refusal)))
            return
        status = "Enter this password in the device. It is shown only now:" if password else ""
        if action == "revoke":
            status = "The app password is revoked. " + (
                "The device is logged out."
                if local_socket.close_revoked_sessions(CLOSING_SECONDS)
                else "The device may still be logged in; tell your administrator."
            )
        result = page.app_result(listed, status or f"App passwords of {account}: {len(listed)}", password)
        self._send(200, page.app_page(settings.service_name, address, result=result))

    def do_POST(self) -> None:
        """Change a password, or the app passwords."""
        settings, length = self.server.settings, self.headers.get("Content-Length", "")
        try:
            if not 0 <= int(length) <= LARGEST_FORM_BYTES:
                raise ValueError(length)
            form = dict(urllib.parse.parse_qsl(self.rfile.read(int(length)).decode(), errors="strict"))
        except ValueError:
            self._send_form(400, alert="The form is too long, or not in UTF-8.")
            return
        address = form.get("address", "").strip()
        if self.path == page.APP_PATH:
            self._manage_app_passwords(address, form)
            return
        try:
            if objection := page.objection(form, settings.minimum_length):
                raise change.Refusal(400, objection)
            account = change.authenticate(spelling.address(address), form["old"], self.client_address[0])
            change.store(settings.database, account, form["new"])
        except change.Refusal as refusal:
            self._send_form(refusal.status, address, str(refusal))
            return
        log.notice("%s has changed the password, from %s", account, self.client_address[0])
        self._send(200, page.done_page(settings.service_name))


class Server(http_server.Server):
    """Only the load balancers and the node itself are believed about a client's address."""

    def __init__(self, settings: Settings) -> None:
        super().__init__((settings.address, settings.port), Handler)
        self.settings, self._slots = settings, threading.BoundedSemaphore(MOST_CONNECTIONS)
        self._trusted = set(map(ipaddress.ip_address, [settings.address, *settings.loadbalancers]))

    def finish_request(self, request: Any, client_address: Any) -> None:
        """In the connection's own thread."""
        if ipaddress.ip_address(client_address[0]) not in self._trusted or not self._slots.acquire(blocking=False):
            return
        timer = threading.Timer(CONNECTION_SECONDS, self.shutdown_request, [spare := request.dup()])
        timer.start()
        try:
            with contextlib.suppress(OSError):
                client, directory = read_client(request), self.settings.tls
                context = _context(directory, os.stat(f"{directory}/service.crt").st_ctime_ns)
                with context.wrap_socket(request, server_side=True) as secured:
                    Handler(secured, (client, 0), self)
        finally:
            timer.cancel()
            spare.close()
            self._slots.release()

    def shutdown_request(self, request: Any) -> None:
        """Both directions, so that a thread that reads ends too."""
        with contextlib.suppress(OSError):
            request.shutdown(socket.SHUT_RDWR)
        request.close()


def check(settings: Settings) -> str:
    """What is wrong with the running service; empty if nothing is."""
    context = tls.unverified()  # check-certificates.yml judges the certificate
    try:
        with socket.create_connection((settings.address, settings.port), 3) as plain:
            plain.sendall(PROXY_HEADER.pack(*PROXY_V2, 0x11, 12) + socket.inet_aton("127.0.0.1") * 2 + bytes(4))
            with contextlib.closing(http.client.HTTPConnection(settings.address)) as client:
                client.sock = context.wrap_socket(plain)
                client.request("GET", "/")
                if (status := client.getresponse().status) != 200:
                    return f"The password page answers {status}, expected 200."
    except (OSError, http.client.HTTPException) as error:
        return f"The password page does not answer at port {settings.port}: {error}."
    return "" if os.path.exists(change.AUTH_SOCKET) else f"{change.AUTH_SOCKET} is missing. Run mail.ha.site."


def main(arguments: list[str]) -> int:
    """Returns the exit code."""
    if arguments not in ([], ["check"]):
        print("usage: password-page [check]", file=sys.stderr)
        return 2
    settings = configuration.load(SETTINGS, Settings, "password_page")
    if arguments:
        print(problem := check(settings), end="")
        return int(bool(problem))
    Server(settings).serve_forever()
    return 0
