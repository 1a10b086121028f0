"""A user's mail program, driven from the control host: mail_user.py ADDRESS PASSWORD

Each line of the standard input is a JSON list, a method of User and its arguments. Each answer is a line of JSON too.
The IMAP session stays open in between, so a test can inject a fault right before or after a command.
"""

import base64
import email.utils
import imaplib
import json
import os
import pathlib
import poplib
import re
import sys
import time

import mail_clients

SITE = json.loads(pathlib.Path(os.environ["E2E_SITE"]).read_text())
VIP, NAME, CONTEXT = SITE["vips"][0], SITE["service_name"], mail_clients.tls_context(SITE["ca_file"])
TIMEOUT_SECONDS = 60
# Longer than a node that has just booted waits for a silent peer.
RETRY_SECONDS = 90


def retried(attempt):
    deadline = time.monotonic() + RETRY_SECONDS
    while True:
        try:
            return attempt()
        except (OSError, imaplib.IMAP4.error, poplib.error_proto):
            if time.monotonic() > deadline:
                raise
            time.sleep(1)


class User:
    """Folder names are given and returned without quotes."""

    def __init__(self, address, password):
        self.address, self.password, self.session = address, password, None

    def _login(self):
        session = mail_clients.IMAPS(VIP, 993, NAME, TIMEOUT_SECONDS, CONTEXT)
        session.login(self.address, self.password)
        return session

    def _message(self, subject, sender, kilobytes=0):
        return (
            f"From: {sender}\r\nTo: {self.address}\r\nSubject: {subject}\r\n"
            f"Message-ID: {email.utils.make_msgid(domain='tests.invalid')}\r\n\r\ntext\r\n"
            + ("x" * 98 + "\r\n")
            * 10
            * kilobytes
        ).encode()

    def can_log_in(self):
        try:
            self._login().logout()
        except (OSError, imaplib.IMAP4.error):
            return False
        return True

    def log_out(self):
        self.session.logout()
        self.session = None

    def imap(self, command, *arguments):
        """Call a method of imaplib, which has to answer OK."""
        self.session = self.session or retried(self._login)
        status, lines = getattr(self.session, command)(*arguments)
        assert status == "OK", (command, lines)
        return lines

    def append(self, folder, subjects, kilobytes=0):
        for subject in subjects:
            self.imap("append", f'"{folder}"', None, None, self._message(subject, "shop@foreign.test", kilobytes))

    def folders(self):
        """In a new session, because a fault may have ended the last one."""
        if self.session:
            self.session.sock.close()
        self.session = retried(self._login)
        return sorted(name.strip('"') for name in mail_clients.folders(self.session))

    def uids(self, folder):
        """``[UIDVALIDITY, [[UID, subject]]]``"""
        count = int(self.imap("select", f'"{folder}"', True)[0])
        uidvalidity = int(self.session.response("UIDVALIDITY")[1][-1])
        parts = self.imap("fetch", "1:*", "(UID BODY.PEEK[HEADER.FIELDS (SUBJECT)])") if count else []
        self.imap("close")
        return [
            uidvalidity,
            [
                [int(re.search(rb"UID (\d+)", part[0])[1]), part[1].decode("latin-1").partition(":")[2].strip()]
                for part in parts
                if isinstance(part, tuple)
            ],
        ]

    def view(self):
        """``{folder: sorted subjects}`` of the folders that are not empty."""
        found = {folder: sorted(subject for _uid, subject in self.uids(folder)[1]) for folder in self.folders()}
        return {folder: subjects for folder, subjects in found.items() if subjects}

    def everything(self):
        """All that a client can see of the folders: names as IMAP encodes them, and each message whole."""

        def names(lines):
            found = {}
            for line in filter(None, lines):
                attributes, name = (line[0], line[1]) if isinstance(line, tuple) else line.split(b' "/" ', 1)
                quoted = not isinstance(line, tuple) and name.startswith(b'"')
                found[(re.sub(rb"\\(.)", rb"\1", name[1:-1]) if quoted else name).decode()] = attributes
            return found

        self.folders()
        found = {"subscribed": sorted(names(self.imap("lsub"))), "folders": {}}
        for name, attributes in names(self.imap("list")).items():
            if b"Noselect" not in attributes:
                count = int(self.imap("select", self.session._quote(name), True)[0])
                uidvalidity = int(self.session.response("UIDVALIDITY")[1][-1])
                parts = self.imap("fetch", "1:*", "(UID FLAGS INTERNALDATE BODY.PEEK[])") if count else []
                messages = [
                    (*re.search(rb'UID (\d+) FLAGS \((.*?)\) INTERNALDATE "(.*?)"', part[0]).groups(), part[1])
                    for part in parts
                    if isinstance(part, tuple)
                ]
                found["folders"][name] = [
                    uidvalidity,
                    [
                        [
                            int(uid),
                            sorted(set(flags.decode().split()) - {"\\Recent"}),
                            date.decode(),
                            text.decode("latin-1"),
                        ]
                        for uid, flags, date, text in messages
                    ],
                ]
        return found

    def try_to_fill(self, name, messages):
        """Create a folder with ``[flags, date, text]`` messages; whether Dovecot accepts the name."""
        self.imap("noop")
        name = self.session._quote(name)
        if self.session.create(name)[0] != "OK":
            return False
        for flags, date, text in messages:
            self.imap("append", name, flags or None, f'"{date}"', text.encode("latin-1"))
        return True

    def uidls(self):
        """Of POP3."""

        def attempt():
            client = mail_clients.POP3S(VIP, 995, NAME, TIMEOUT_SECONDS, CONTEXT)
            client.user(self.address)
            client.pass_(self.password)
            found = [line.split()[1].decode() for line in client.uidl()[1]]
            client.quit()
            return found

        return retried(attempt)

    def receive(self, subject, sender="shop@foreign.test"):
        """A foreign server sends the user a message."""

        def attempt():
            client = mail_clients.SMTP(VIP, 25, NAME, TIMEOUT_SECONDS)
            client.ehlo(f"mx.{SITE['foreign_domain']}")
            client.sendmail(sender, [self.address], self._message(subject, sender))
            client.close()

        retried(attempt)

    def sieve(self, *commands):
        """One ManageSieve session (RFC 5804) -> the lines of each answer."""

        def ask(stream, command=""):
            if command:
                stream.write(command.encode() + b"\r\n")
                stream.flush()
            lines = []
            while not (line := stream.readline().decode()).startswith("OK"):
                if not line or line.startswith(("NO", "BYE")):
                    raise ConnectionError(f"{command.partition(' ')[0]}: {line!r}")
                lines.append(line.strip())
            return lines

        def log_in():
            connection = mail_clients.connect(VIP, 4190, TIMEOUT_SECONDS)
            with connection.makefile("rwb") as plain:
                ask(plain)
                ask(plain, "STARTTLS")
            stream = CONTEXT.wrap_socket(connection, server_hostname=NAME).makefile("rwb")
            ask(stream)
            credentials = base64.b64encode(f"\0{self.address}\0{self.password}".encode()).decode()
            ask(stream, f'AUTHENTICATE "PLAIN" "{credentials}"')
            return stream

        with retried(log_in) as stream:
            return [ask(stream, command) for command in (*commands, "LOGOUT")][:-1]


def main():
    user = User(*sys.argv[1:])
    for line in sys.stdin:
        method, *arguments = json.loads(line)
        print(json.dumps(getattr(user, method)(*arguments), default=repr), flush=True)


if __name__ == "__main__":
    main()
