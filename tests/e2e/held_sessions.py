"""Runs on `outside`: logs in with every protocol, and prints the open sessions for each line of input."""

import base64
import concurrent.futures
import imaplib
import json
import poplib
import select
import smtplib
import socket
import ssl
import sys

HOST, TIMEOUT = "mail.ha.test", 60
CONTEXT = ssl.create_default_context()


def imap(user, password):
    client = imaplib.IMAP4_SSL(HOST, ssl_context=CONTEXT, timeout=TIMEOUT)
    client.login(user, password)
    return client.noop


def pop3(user, password):
    client = poplib.POP3_SSL(HOST, context=CONTEXT, timeout=TIMEOUT)
    client.user(user)
    client.pass_(password)
    return client.noop


def sieve(user, password):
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
    return lambda: ask(b"NOOP\r\n")


def submissions(user, password):
    client = smtplib.SMTP_SSL(HOST, context=CONTEXT, timeout=TIMEOUT)
    client.login(user, password)
    return client.noop


def submission(user, password):
    client = smtplib.SMTP(HOST, 587, timeout=TIMEOUT)
    client.starttls(context=CONTEXT)
    client.login(user, password)
    return client.noop


def is_open(noop):
    try:
        # OpenSSL keeps errors for each thread, where those of a closed connection would fail a healthy one.
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            thread.submit(noop).result()
    except (OSError, imaplib.IMAP4.error, poplib.error_proto):
        return False
    return True


def main():
    logins = json.loads(input())
    protocols = (imap, pop3, sieve, submissions, submission)
    sessions = {(user, one.__name__): one(user, password) for user, password in logins.items() for one in protocols}
    is_asked = True
    # NOOP at intervals, so that an idle timeout cannot pass for a revocation.
    for _round in range(60):
        sessions = {key: noop for key, noop in sessions.items() if is_open(noop)}
        if is_asked:
            print(json.dumps(list(sessions)), flush=True)
        is_asked = bool(select.select([sys.stdin], [], [], 20)[0])
        if is_asked and not sys.stdin.readline():
            return


if __name__ == "__main__":
    main()
