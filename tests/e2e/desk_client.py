"""Runs on `outside`: one action of a mail client. Standard input is a JSON list, a function and its arguments."""

import base64
import contextlib
import email
import email.policy
import imaplib
import json
import poplib
import smtplib
import socket
import ssl
import sys

HOST, TIMEOUT = "mail.ha.test", 60
CONTEXT = ssl.create_default_context(cafile="/root/desk-ca.crt")


def _imap(user, password):
    client = imaplib.IMAP4_SSL(HOST, ssl_context=CONTEXT, timeout=TIMEOUT)
    client.login(user, password)
    return client


def _pop3(user, password):
    client = poplib.POP3_SSL(HOST, context=CONTEXT, timeout=TIMEOUT)
    client.user(user)
    client.pass_(password)
    return client


def _smtp(user, password):
    client = smtplib.SMTP_SSL(HOST, local_hostname="client.test", context=CONTEXT, timeout=TIMEOUT)
    client.ehlo()
    client.user, client.password = user, password
    client.auth("PLAIN", client.auth_plain)
    return client


def _sieve(user, password):
    def ask(command):
        client.sendall(command)
        reply = next((line for line in client.makefile("rb") if line.startswith((b"OK", b"NO", b"BYE"))), b"")
        if not reply.startswith(b"OK"):
            raise OSError(reply)

    client = socket.create_connection((HOST, 4190), TIMEOUT)
    ask(b"")
    ask(b"STARTTLS\r\n")
    client = CONTEXT.wrap_socket(client, server_hostname=HOST)
    ask(b"")
    ask(b'AUTHENTICATE "PLAIN" "%b"\r\n' % base64.b64encode(f"\0{user}\0{password}".encode()))


def logins(user, password, protocols=("imap", "pop3", "sieve", "smtp")):
    """The protocols that accept the login."""
    accepted = []
    for protocol in protocols:
        with contextlib.suppress(OSError, imaplib.IMAP4.error, poplib.error_proto):
            globals()[f"_{protocol}"](user, password)
            accepted.append(protocol)
    return accepted


def send(sender, recipient, message, login=None):
    """The first refusal, or else the final reply. Without a login, as another mail server."""
    with _smtp(*login) if login else smtplib.SMTP(HOST, 25, "mx.foreign.test", TIMEOUT) as client:
        client.ehlo_or_helo_if_needed()
        replies = [client.mail(sender), client.rcpt(recipient)]
        code, text = next((one for one in replies if one[0] != 250), None) or client.data(message.encode())
    return f"{code} {text.decode()}"


def read(user, password):
    """[folder, subject, flags, text] of all messages."""
    found = []
    with _imap(user, password) as client:
        for line in client.list()[1]:
            folder = line.decode().partition(' "/" ')[2]
            if int(client.select(folder, readonly=True)[1][0]):
                for head, raw in (one for one in client.fetch("1:*", "(FLAGS BODY.PEEK[])")[1] if type(one) is tuple):
                    message = email.message_from_bytes(raw, policy=email.policy.default)
                    flags = sorted({flag.decode() for flag in imaplib.ParseFlags(head)} - {"\\Recent"})
                    parts = [part.get_payload(decode=True) or b"" for part in message.walk()]
                    found.append(
                        [folder.strip('"'), message["Subject"], flags, b"".join(parts).decode(errors="replace")]
                    )
    return found


def imap(user, password, commands):
    """The status of each command, which is a line of IMAP."""
    with contextlib.closing(_imap(user, password).sock) as connection, connection.makefile("rwb") as stream:
        statuses = []
        for command in commands:
            stream.write(f"t {command}\r\n".encode())
            stream.flush()
            statuses.append(next(line for line in stream if line.startswith(b"t ")).split()[1].decode())
        return statuses


def hold(user, password):
    """Prints whether an IMAP session is open, at once and after each further line of input."""
    client = _imap(user, password)
    print("true", flush=True)
    for _line in sys.stdin:
        try:
            print(json.dumps(client.noop()[0] == "OK"), flush=True)
        except (OSError, imaplib.IMAP4.error):
            print("false", flush=True)


if __name__ == "__main__":
    name, *arguments = json.loads(input())
    print(json.dumps(globals()[name](*arguments)))
