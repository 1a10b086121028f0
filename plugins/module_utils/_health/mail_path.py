# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Probes of one node's part in the path of a message. The options of a probe are those of mail_path_check."""

from __future__ import annotations

import base64
import concurrent.futures
import contextlib
import dataclasses
import email.utils
import imaplib
import ipaddress
import poplib
import re
import smtplib
import socket
import ssl
import struct
import time
import uuid
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._health import mail_clients

Probe = Mapping[str, Any]

ERRORS = (OSError, ValueError, imaplib.IMAP4.error, poplib.error_proto)
HEADER = 'X-HA-Mail-Rollout'
PAUSE_SECONDS = 1
CONNECT_TIMEOUT_SECONDS = 3
# At a VIP that the node does not hold, conntrack takes the first ACK for the start of a connection in the opposite
# direction. HAProxy must have read the destination before that, or it names a wrong port and Dovecot proxies in a loop.
LOCAL_PAUSE_SECONDS = 0.5
# About 50 kB, so that a size limit in the wrong unit is noticed.
_BODY = 'This message checks that the node still carries mail after a change.\r\n' * 700
OUTSIDE_SENDER = 'probe@sender.invalid'


def proxy_header(source: str, address: str, port: int) -> bytes:
    """PROXY protocol version 2, as a load balancer sends it for a client at `source` that has connected to `port`."""
    client, server = ipaddress.ip_address(source), ipaddress.ip_address(address)
    if client.version != server.version:
        server = client
    addresses = client.packed + server.packed + struct.pack('!HH', 49152, port)
    family = 0x11 if client.version == 4 else 0x21
    return mail_clients.PROXY_LOCAL[:12] + struct.pack('!BBH', 0x21, family, len(addresses)) + addresses


class _Smtp(smtplib.SMTP):
    def __init__(self, connection: socket.socket, server_name: str, client_name: str) -> None:
        self._connection = connection
        super().__init__(server_name, local_hostname=client_name)

    def _get_socket(self, *_arguments: object) -> socket.socket:
        return self._connection


class _Imap(imaplib.IMAP4):
    def __init__(self, connection: socket.socket, server_name: str) -> None:
        self._connection = connection
        super().__init__(server_name)

    def _create_socket(self, _timeout: object) -> socket.socket:
        return self._connection


class _Pop3(poplib.POP3):
    def __init__(self, connection: socket.socket, server_name: str) -> None:
        self._connection = connection
        super().__init__(server_name)

    def _create_socket(self, _timeout: object) -> socket.socket:
        return self._connection


def _checked(response: tuple[str, list[Any]]) -> list[Any]:
    if response[0] != 'OK':
        raise imaplib.IMAP4.error(f'{response[0]} {response[1]}')
    return response[1]


@dataclasses.dataclass(frozen=True)
class Check:
    """Runs probes until each has passed or the time is up."""

    server_name: str
    password: str
    context: ssl.SSLContext
    deadline: float
    # For how long a probe is repeated after its first error.
    retry_seconds: float
    # By probe, the spam score of its message, if the filter has given one.
    scores: dict[str, float] = dataclasses.field(default_factory=dict)

    def run(self, probes: Sequence[Probe]) -> dict[str, str]:
        """The error of each probe by name; empty for one that has passed."""
        with concurrent.futures.ThreadPoolExecutor(max(1, len(probes))) as pool:
            return dict(zip((probe['name'] for probe in probes), pool.map(self._repeat, probes), strict=True))

    def _repeat(self, probe: Probe) -> str:
        token, is_sent, deadline = uuid.uuid4().hex, False, self.deadline
        errors: list[Exception] = []
        while True:
            try:
                if probe['protocol'] not in ('smtp', 'submission'):
                    getattr(self, f'_probe_{probe["protocol"]}')(probe)
                    return ''
                if not is_sent:
                    self._send(probe, token)
                    is_sent, errors, deadline = True, [], self.deadline
                self._receive(probe, token)
            except ERRORS as error:
                errors.append(error)
                deadline = min(deadline, time.monotonic() + self.retry_seconds)
            else:
                return ''
            if time.monotonic() + PAUSE_SECONDS >= deadline:
                # The last attempt may have timed out only because it had little time left.
                cause = next((found for found in reversed(errors) if not isinstance(found, TimeoutError)), errors[-1])
                return ('the message was accepted, but reading it failed: ' if is_sent else '') + _text(cause)
            time.sleep(PAUSE_SECONDS)

    def _connect(self, endpoint: Probe) -> socket.socket:
        connection = socket.socket(socket.AF_INET6 if ':' in endpoint['address'] else socket.AF_INET)
        try:
            connection.settimeout(CONNECT_TIMEOUT_SECONDS)
            # HAProxy listens on a VIP also while another node holds it. IPv6 has no such route.
            if endpoint.get('local') and connection.family == socket.AF_INET:
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b'lo')
                connection.bind(('127.0.0.1', 0))
            elif endpoint.get('local'):
                connection.bind((endpoint['address'], 0))
            connection.connect((endpoint['address'], endpoint['port']))
            connection.settimeout(max(1, self.deadline - time.monotonic()))
            if endpoint.get('client'):
                connection.sendall(proxy_header(endpoint['client'], endpoint['address'], endpoint['public_port']))
            if endpoint.get('tls') == 'implicit':
                if endpoint.get('local'):
                    time.sleep(LOCAL_PAUSE_SECONDS)
                return self.context.wrap_socket(connection, server_hostname=self.server_name)
        except ERRORS:
            connection.close()
            raise
        return connection

    def _probe_tcp(self, probe: Probe) -> None:
        """A refusal has passed the packet filter too."""
        with contextlib.suppress(ConnectionRefusedError):
            self._connect(probe).close()

    def _probe_imap(self, probe: Probe) -> None:
        with self._imap(probe, probe['account']) as client:
            _checked(client.select('INBOX', readonly=True))

    def _probe_pop3(self, probe: Probe) -> None:
        with self._connect(probe) as connection, contextlib.closing(_Pop3(connection, self.server_name)) as client:
            if probe['tls'] == 'starttls':
                client.stls(self.context)
            client.user(probe['account'])
            client.pass_(self.password)
            client.quit()

    def _probe_sieve(self, probe: Probe) -> None:
        with contextlib.ExitStack() as stack:
            connection = stack.enter_context(self._connect(probe))
            _sieve(connection, '')
            if probe['tls'] == 'starttls':
                _sieve(connection, 'STARTTLS\r\n')
                connection = stack.enter_context(self.context.wrap_socket(connection, server_hostname=self.server_name))
                _sieve(connection, '')
            login = base64.b64encode(f'\0{probe["account"]}\0{self.password}'.encode()).decode()
            _sieve(connection, f'AUTHENTICATE "PLAIN" "{login}"\r\n')
            _sieve(connection, 'LOGOUT\r\n')

    def _send(self, probe: Probe, token: str) -> None:
        account = probe['account']
        sender, domain = OUTSIDE_SENDER if probe.get('foreign') else account, account.rpartition('@')[2]
        message = (
            f'From: {sender}\r\nTo: {account}\r\nSubject: Rollout check\r\nDate: {email.utils.formatdate()}\r\n'
            f'Message-ID: <{token}@{sender.rpartition("@")[2]}>\r\nAuto-Submitted: auto-generated\r\n'
            f'MIME-Version: 1.0\r\nContent-Type: text/plain\r\n{HEADER}: {token}\r\n\r\n{_BODY}'
        )
        with (
            self._connect(probe) as connection,
            contextlib.closing(_Smtp(connection, self.server_name, domain)) as client,
        ):
            if probe['tls'] == 'starttls':
                client.starttls(context=self.context)
            client.ehlo_or_helo_if_needed()
            if probe['protocol'] == 'submission':
                client.user, client.password = account, self.password
                code, text = client.auth('PLAIN', client.auth_plain)
                if code != 235:
                    raise smtplib.SMTPAuthenticationError(code, text)
            client.sendmail(sender, [account], message, rcpt_options=['NOTIFY=NEVER'] if client.has_extn('dsn') else [])
            with contextlib.suppress(*ERRORS):
                client.quit()

    @contextlib.contextmanager
    def _imap(self, endpoint: Probe, account: str) -> Iterator[imaplib.IMAP4]:
        with self._connect(endpoint) as connection:
            client = _Imap(connection, self.server_name)
            try:
                if endpoint['tls'] == 'starttls':
                    client.starttls(self.context)
                client.login(account, self.password)
                yield client
                with contextlib.suppress(*ERRORS):
                    client.logout()
            finally:
                with contextlib.suppress(*ERRORS):
                    client.shutdown()

    def _receive(self, probe: Probe, token: str) -> None:
        with self._imap(probe['imap'], probe['account']) as client:
            # A sender without SPF and PTR records may be filed as spam.
            folders = mail_clients.folders(client)
            searched = folders if probe.get('foreign') else ['INBOX']
            while not (uids := next(filter(None, (_search(client, name, token) for name in searched)), [])):
                if time.monotonic() + PAUSE_SECONDS >= self.deadline:
                    raise ValueError('it has not arrived')
                time.sleep(0.3)
            parts = _checked(client.uid('FETCH', uids[0], '(BODY.PEEK[])'))
            message = b''.join(part[1] for part in parts if isinstance(part, tuple))
            if _BODY.encode() not in message:
                raise ValueError('its text has changed')
            if score := re.search(rb'(?m)^X-Spam-Status: \w+, score=(-?[0-9.]+)', message):
                self.scores[probe['name']] = float(score[1])
            with contextlib.suppress(*ERRORS):
                _purge(client, folders, token)


def _search(client: imaplib.IMAP4, folder: str, token: str, *criteria: str) -> list[str]:
    _checked(client.select(folder))
    found = _checked(client.uid('SEARCH', *criteria, 'HEADER', HEADER, f'"{token}"'))
    return [uid.decode() for uid in (found[0] or b'').split()]


def _purge(client: imaplib.IMAP4, folders: list[str], token: str) -> None:
    """Delete this message, and those of failed checks of earlier days. The folder of deleted mail then has them."""
    criteria = ('OR', 'HEADER', HEADER, token, 'OLDER', '86400')
    holding = [name for name in folders if name.strip('"') not in ('Drafts', 'Sent', 'Trash', 'Archive')]
    for name in sorted(holding, key=lambda name: name.strip('"') not in ('INBOX', 'Junk')):
        for uid in _search(client, name, '', *criteria):
            mail_clients.delete(client, uid)


def _sieve(connection: socket.socket, command: str) -> None:
    """Send a command of ManageSieve, and expect OK (RFC 5804)."""
    connection.sendall(command.encode())
    with connection.makefile('rb', buffering=0) as lines:
        for line in lines:
            if line.startswith(b'OK'):
                return
            if line.startswith((b'NO', b'BYE')):
                raise ValueError(line.decode(errors='replace').strip())
    raise ConnectionResetError('the server has closed the connection')


def _text(error: BaseException) -> str:
    if isinstance(error, smtplib.SMTPRecipientsRefused):
        error = smtplib.SMTPResponseException(*next(iter(error.recipients.values())))
    if isinstance(error, smtplib.SMTPResponseException):
        text = error.smtp_error
        return f'{error.smtp_code} {text.decode(errors="replace") if isinstance(text, bytes) else text}'
    return str(error) or type(error).__name__
