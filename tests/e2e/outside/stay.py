"""A person who is at work while somebody changes his account: his program stays logged in, comes back when it is thrown out, and gets mail all the while.

    stay.py SECONDS < '{"user": ..., "password": ..., "address": ..., "sender": ...}'

Prints what he saw, as JSON. Times are seconds from the start.

    {"ended": [time, ...], "refused": [[time, text], ...], "back": [time, ...], "sent": {id: time}, "folders": [name, ...], "found": {id: how often}}

`sender` writes to `address` twice a second, except during the last quarter. What was accepted (250) is in `sent`, and what is in the mailbox in `found`.
"""

import imaplib
import json
import os
import pathlib
import sys
import threading
import time

import mail_clients
from conftest import Site, make_message

PERIOD = 0.2
GONE = (imaplib.IMAP4.error, OSError, EOFError)


class Person:
    """His program, and what he saw."""

    def __init__(self, site, who, seconds):
        self.site, self.who, self.seconds, self.begun = site, who, seconds, time.monotonic()
        self.seen = {"ended": [], "refused": [], "back": [], "sent": {}, "folders": [], "found": {}}
        self.client = None

    def now(self):
        """Seconds from the start."""
        return round(time.monotonic() - self.begun, 1)

    def log_in(self):
        """Log in by the service VIPs in turn; whether that worked."""
        client = None
        try:
            client = mail_clients.IMAPS(
                self.site.address(len(self.seen["refused"])), 993, self.site.name, 20, self.site.context
            )
            client.login(self.who["user"], self.who["password"])
            client.select("INBOX")
        except GONE as error:
            self.seen["refused"].append([self.now(), str(error)])
            if client:
                client.shutdown()
            return False
        self.client = client
        self.seen["back"].append(self.now())
        return True

    def write(self):
        """Be written to."""
        while self.now() < self.seconds * 0.75:
            message = make_message(self.who["sender"], self.who["address"])
            with self.site.submission(self.who["sender"]) as client:
                client.send_message(message)
            self.seen["sent"][message["Message-ID"]] = self.now()
            time.sleep(0.5)

    def stay(self):
        """Be at work until the time is over."""
        while self.now() < self.seconds:
            if self.client:
                try:
                    self.client.noop()
                except GONE:
                    self.seen["ended"].append(self.now())
                    self.client = None
            if not self.client:
                self.log_in()
            time.sleep(PERIOD)
        if self.client:
            self.seen["folders"] = [line.decode().rsplit(" ", 1)[-1].strip('"') for line in self.client.list()[1]]
            for message_id in self.seen["sent"]:
                self.seen["found"][message_id] = len(
                    self.client.uid("SEARCH", "HEADER", "Message-ID", message_id)[1][0].split()
                )
            self.client.logout()


def main():
    """Run the command line."""
    site = Site(json.loads(pathlib.Path(os.environ["E2E_SITE"]).read_text()))
    person = Person(site, json.load(sys.stdin), float(sys.argv[1]))
    sender = threading.Thread(target=person.write)
    if person.who.get("sender"):
        sender.start()
    person.stay()
    if sender.is_alive():
        sender.join()
    print(json.dumps(person.seen))


if __name__ == "__main__":
    main()
