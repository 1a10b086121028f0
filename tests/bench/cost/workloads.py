"""The clients, on `outside`. Arguments: NAME COUNT; the site is JSON on standard input. Any refusal is an error."""

import base64
import concurrent.futures
import imaplib
import json
import random
import smtplib
import socket
import ssl
import sys

CLIENTS, TIMEOUT_SECONDS = 5, 120
SENDER = "bench@plain.test"
# Kilobytes, of each 50 messages: an assumption about office mail, with a mean of 110 kB.
MIXED_SIZES = [4] * 25 + [20] * 12 + [80] * 8 + [400] * 4 + [3000]
ROUNDS_PER_SESSION = 10

SITE = json.load(sys.stdin)
CONTEXT = ssl.create_default_context(cadata=SITE["ca"])
BODIES = {
    size: base64.encodebytes(random.Random(size).randbytes(size * 730)).replace(b"\n", b"\r\n")
    for size in set(MIXED_SIZES)
}


def user(number):
    return SITE["users"][number % len(SITE["users"])]


def message(number, sender=SENDER, kilobytes=4):
    head = f"From: {sender}\r\nTo: {user(number)}\r\nSubject: number {number}\r\n"
    head += f"Date: Mon, 02 Mar 2026 10:00:00 +0000\r\nMessage-ID: <{random.getrandbits(64)}@plain.test>\r\n\r\n"
    return head.encode() + BODIES[kilobytes]


def connect(number, port):
    connection = socket.create_connection((SITE["addresses"][number % len(SITE["addresses"])], port), TIMEOUT_SECONDS)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection if port == 25 else CONTEXT.wrap_socket(connection, server_hostname=SITE["name"])


def smtp(number, port):
    class Client(smtplib.SMTP):
        def _get_socket(self, *_arguments):
            return connect(number, port)

    return Client(SITE["name"], port, "client.plain.test")


def imap(number):
    class Client(imaplib.IMAP4):
        def _create_socket(self, _timeout):
            return connect(number, 993)

    session = Client()
    session.login(user(number), SITE["password"])
    return session


def deliver(number, kilobytes=4):
    with smtp(number, 25) as client:
        client.sendmail(SENDER, [user(number)], message(number, kilobytes=kilobytes))


def deliver_mixed(number):
    deliver(number, MIXED_SIZES[number * 7 % len(MIXED_SIZES)])


def submit(number):
    sender = user(number + 1)
    with smtp(number, 465) as client:
        client.login(sender, SITE["password"])
        client.sendmail(sender, [user(number)], message(number, sender))


def log_in(number):
    imap(number).logout()


def work(number):
    """One session. Each round reads, flags, searches, saves a draft, moves it and deletes it."""

    def ask(command, *arguments):
        verdict, answer = command(*arguments)
        assert verdict == "OK", (arguments[:2], answer)

    with imap(number) as session:
        for turn in range(ROUNDS_PER_SESSION):
            ask(session.select, "INBOX")
            ask(session.fetch, "1:*", "(FLAGS RFC822.SIZE BODY.PEEK[HEADER.FIELDS (FROM SUBJECT DATE)])")
            ask(session.fetch, "1", "(BODY.PEEK[])")
            ask(session.store, "1", "-FLAGS" if turn % 2 else "+FLAGS", "(\\Seen)")
            ask(session.search, None, "UNSEEN")
            ask(session.append, "Drafts", None, None, message(number))
            ask(session.select, "Drafts")
            ask(session.xatom, "MOVE", "1:*", "Trash")
            ask(session.select, "Trash")
            ask(session.store, "1:*", "+FLAGS.SILENT", "(\\Deleted)")
            ask(session.expunge)


def main(name, count):
    """No two clients share a user, if the number of users is a multiple of theirs."""
    operation = globals()[name]
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        list(pool.map(lambda client: list(map(operation, range(client, int(count), CLIENTS))), range(CLIENTS)))


if __name__ == "__main__":
    main(*sys.argv[1:])
