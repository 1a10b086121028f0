"""One user at work. Runs on the node `outside` and prints the history, one JSON record a line.

The first line of standard input has the settings, each later line a new address. The user stops when the input ends.
Users act on what the server shows them, as people do, and know nothing of the model or of the faults.
"""

import contextlib
import itertools
import json
import random
import re
import smtplib
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from . import messages, past
from .clients import ERRORS, Account, Imap, Pop3, Refused, Sieve, Unconfirmed, expand, quote
from .messages import RECENTLY_DELETED, STANDARD_FOLDERS

IMAP_SESSIONS = 3
MEAN_PAUSE_SECONDS = 0.5
MEAN_DELIVERY_PAUSE_SECONDS = 2.5
MAX_OWN_FOLDERS = 6
CROWDED_FOLDER = 60
# Of the deliveries: those made from a fetched message, and those that repeat the previous one byte for byte.
PAST_SHARE, IDENTICAL_SHARE = 0.5, 0.1
MAX_FETCHED = 10
# With two sites. Otherwise all sessions would gather at the site that failed least, and none would use a proxy.
RECONNECT_SHARE = 0.05
RENAMED_INBOX = "INBOX before its rename"
FLAGS = ("\\Seen", "\\Answered", "\\Flagged", "\\Draft", "$Forwarded", "$label1", "project-x")
SCRIPT_NAMES = ("main", "two words", "-dash", "ferien-ü", "old.lock")

Record = dict[str, Any]


class User:
    """IMAP, POP3 and ManageSieve commands take turns over several open sessions, while mail arrives concurrently."""

    def __init__(self, settings: Record) -> None:
        self.account, self.owner = Account(settings), settings["owner"]
        self.app_password, self.members = settings.get("app_password"), settings.get("members", {})
        self.seed = f"{settings['seed']} {self.owner}"
        self.rng = random.Random(self.seed)
        self.serial = itertools.count(1)
        self.sessions: dict[int, Imap] = {}
        self.deleted_folders: list[str] = []
        # An unanswered DELETE may still run on a frozen server, and would destroy whatever was stored there since.
        self.abandoned_folders: set[str] = set()
        self.selected: dict[Imap, str] = {}  # the folder that a session read last
        self.fetched: list[bytes] = []  # delivered messages, which the user may have deleted since
        self.stopping, self.output_lock = threading.Event(), threading.Lock()

    def write(self, record: Record) -> None:
        """Add a record to the history."""
        with self.output_lock:
            print(json.dumps(record), flush=True)

    @contextlib.contextmanager
    def operation(self, name: str, **details: Any) -> Iterator[Record]:
        """Record the commands of the block, with the outcome ok, refused or unknown."""
        record = {"owner": self.owner, "op": name, "begin": time.time(), "outcome": "unknown", **details}
        try:
            yield record
            record["outcome"] = "ok"
        except ERRORS as error:
            refused = isinstance(error, Refused | smtplib.SMTPDataError)
            record.update(outcome="refused" if refused else "unknown", error=repr(error)[:200])
            raise
        finally:
            self.write(record | {"end": time.time()})

    def device(self) -> Account:
        """With the app password, if there is one."""
        return self.account.using(self.app_password) if self.app_password else self.account

    def member(self, rights: str) -> Account:
        """A delegated login."""
        address, password = self.members[rights]
        return self.account.using(password, address)

    def login_of(self, session_number: int) -> Account:
        """The IMAP sessions are the owner's, a device's and a deputy's."""
        return (self.account, self.device(), self.member("full") if self.members else self.account)[session_number]

    def new_token(self) -> str:
        """The token of a new message."""
        return f"{self.owner}-{next(self.serial)}"

    def some_flags(self) -> list[str]:
        """Up to three flags and keywords."""
        return sorted(self.rng.sample(FLAGS, self.rng.randint(0, 3)))

    def folders(self, imap: Imap) -> list[str]:
        """The folders to work in."""
        return [name for name in imap.folders() if name not in self.abandoned_folders]

    def destination(self, imap: Imap) -> str:
        """A folder to store into."""
        return self.rng.choice([name for name in self.folders(imap) if name != RECENTLY_DELETED])

    def own_folders(self, imap: Imap) -> list[str]:
        """The folders that this user has made."""
        return [name for name in self.folders(imap) if name not in STANDARD_FOLDERS]

    def new_folder_name(self) -> str:
        """A name that was never used."""
        return messages.encode_name(self.rng.choice(messages.AWKWARD_NAMES).format(next(self.serial)))

    def read(self, imap: Imap, folder: str) -> list[Record]:
        """Select a folder and record what it shows."""
        self.selected[imap] = folder
        with self.operation("read", folder=folder) as record:
            record["messages"] = imap.messages_in(folder)
        return [message for message in record["messages"] if message["token"]]

    def pick(self, imap: Imap) -> tuple[str, list[Record]]:
        """Select a folder and choose some messages; more in a crowded folder, so that long runs stay small."""
        folder = self.rng.choice([*self.folders(imap), "INBOX", "INBOX"])
        found = self.read(imap, folder)
        limit = len(found) // 3 if len(found) > CROWDED_FOLDER else 3
        chosen = self.rng.sample(found, min(len(found), self.rng.randint(1, limit)))
        if folder == "INBOX" and found:
            self.fetch(imap, found[-1]["uid"])
        return folder, sorted(chosen, key=lambda message: message["uid"])

    def fetch(self, imap: Imap, uid: int) -> None:
        """Download a message of the selected folder, to send it again later."""
        for entry in imap.ok(imap.uid("FETCH", str(uid), "(BODY.PEEK[])")):
            raw = entry[1] if isinstance(entry, tuple) else b""
            # A message with a flipped bit would be sent, and rightly stored, with that damage.
            if past.is_usable(raw) and messages.is_intact(raw) and raw not in self.fetched:
                self.fetched = [*self.fetched, raw][-MAX_FETCHED:]

    @staticmethod
    def uid_set(chosen: list[Record]) -> str:
        """The UIDs of messages, for a command."""
        return ",".join(str(message["uid"]) for message in chosen)

    def append(self, imap: Imap) -> None:
        """APPEND a new message."""
        folder, token, flags = self.destination(imap), self.new_token(), self.some_flags()
        with self.operation("append", to=folder, messages=[{"token": token, "flags": flags}]) as record:
            if folder == "INBOX" and self.selected.get(imap) == RENAMED_INBOX:
                record["selected_before_rename"] = True
            answer = imap.ok(imap.append(quote(folder), f"({' '.join(flags)})", "", messages.compose(token)))
            record["assigned"] = [
                {"token": token, "uidvalidity": int(uidvalidity), "uid": int(uid)}
                for uidvalidity, uid in re.findall(r"APPENDUID (\d+) (\d+)", answer[-1].decode())
            ]

    def transfer(self, imap: Imap, command: str) -> None:
        """COPY or MOVE messages. A copy may go to its own folder, which then has the same message twice."""
        destination = self.destination(imap)
        folder, chosen = self.pick(imap)
        if not chosen or (command == "move" and destination == folder):
            return
        chosen = chosen[:3]
        with self.operation(command, folder=folder, to=destination, messages=chosen) as record:
            imap.ok(imap.uid(command, self.uid_set(chosen), quote(destination)))
            uidvalidity, sources, targets = (imap.response("COPYUID")[1][-1] or b"0 0 0").decode().split()
            if expand(sources) != [message["uid"] for message in chosen]:
                raise Unconfirmed(f"COPYUID names {sources}")
            record["assigned"] = [
                {"token": message["token"], "uidvalidity": int(uidvalidity), "uid": uid}
                for message, uid in zip(chosen, expand(targets), strict=True)
            ]

    def expunge(self, imap: Imap) -> None:
        """Expunge messages; in "Recently deleted" this purges them."""
        folder, chosen = self.pick(imap)
        if chosen:
            imap.ok(imap.uid("STORE", self.uid_set(chosen), "+FLAGS.SILENT", "(\\Deleted)"))
            with self.operation("expunge", folder=folder, messages=chosen):
                imap.ok(imap.uid("EXPUNGE", self.uid_set(chosen)))
                if len(list(filter(None, imap.response("EXPUNGE")[1]))) != len(chosen):
                    raise Unconfirmed("not one EXPUNGE response for each message")

    def store(self, imap: Imap) -> None:
        """Replace the flags and keywords of messages."""
        (folder, chosen), flags = self.pick(imap), self.some_flags()
        if chosen:
            with self.operation("store", folder=folder, messages=chosen, flags=flags):
                imap.ok(imap.uid("STORE", self.uid_set(chosen), "FLAGS", f"({' '.join(flags)})"))

    def create(self, imap: Imap) -> None:
        """Create a folder: a new one, a child, or one with the name of a deleted one."""
        own, name, choice = self.own_folders(imap), self.new_folder_name(), self.rng.random()
        if choice < 0.3 and self.deleted_folders:
            name = self.deleted_folders.pop()
        elif choice < 0.5 and own:
            name = f"{self.rng.choice(own)}/child{next(self.serial)}"
        if len(own) < MAX_OWN_FOLDERS and name not in own and name not in self.abandoned_folders:
            with self.operation("create", folder=name):
                imap.ok(imap.create(quote(name)))

    def delete(self, imap: Imap) -> None:
        """Delete a folder that has no children, with its messages."""
        names = imap.folders()
        leaves = [name for name in self.own_folders(imap) if not any(other.startswith(f"{name}/") for other in names)]
        if len(leaves) < 2:
            return
        folder = self.rng.choice(leaves)
        found = self.read(imap, folder)
        imap.ok(imap.unselect())
        self.abandoned_folders.add(folder)
        with self.operation("delete", folder=folder, messages=found):
            imap.ok(imap.delete(quote(folder)))
        self.abandoned_folders.remove(folder)
        self.deleted_folders.append(folder)

    def rename(self, imap: Imap) -> None:
        """Rename a folder with its children, or sometimes INBOX."""
        own = self.own_folders(imap)
        if not own:
            return
        inbox = self.rng.random() < 0.2 and len(own) <= MAX_OWN_FOLDERS
        old, new = "INBOX" if inbox else self.rng.choice(own), self.new_folder_name()
        names = {name: new + name.removeprefix(old) for name in imap.folders() if f"{name}/".startswith(f"{old}/")}
        if self.abandoned_folders.isdisjoint(names):
            if inbox:  # after a RENAME, Dovecot has no INBOX to rename until something opens it
                imap.ok(imap.select("INBOX", readonly=True))
                imap.ok(imap.unselect())
                self.selected = {
                    session: RENAMED_INBOX if name == "INBOX" else name
                    for session, name in self.selected.items()
                    if session is not imap
                }
            with self.operation("rename", folder=old, names=names):
                imap.ok(imap.rename(quote(old), quote(new)))

    def subscribe(self, imap: Imap) -> None:
        """Subscribe to a folder, or end a subscription."""
        subscribed = [name for name in imap.folders(subscribed=True) if name not in STANDARD_FOLDERS]
        if names := sorted({*self.own_folders(imap), *subscribed}):
            name = self.rng.choice(names)
            with self.operation("subscribe", folder=name, value=name not in subscribed):
                imap.ok(imap.unsubscribe(quote(name)) if name in subscribed else imap.subscribe(quote(name)))

    def pop3(self, _imap: Imap) -> None:
        """Fetch some messages by POP3 and delete one. TOP is used because RETR would set \\Seen."""
        with contextlib.closing(self.device().open(Pop3)) as pop3:
            listing = [line.decode().split() for line in pop3.uidl()[1]]
            chosen = self.rng.sample(listing, min(3, len(listing)))
            with self.operation("pop3-read", folder="INBOX") as record:
                record["messages"] = [
                    {"uidl": uidl, "token": messages.token_in(b"\n".join(pop3.top(number, 5)[1]))}
                    for number, uidl in chosen
                ]
            if chosen and record["messages"][0]["token"]:
                pop3.dele(chosen[0][0])
                with self.operation("pop3-delete", folder="INBOX", messages=record["messages"][:1]):
                    pop3.quit()

    def sieve(self, _imap: Imap) -> None:
        """Store, activate, rename or delete a Sieve script."""
        with contextlib.closing(self.account.open(Sieve)) as sieve:
            scripts, name, choice = sieve.scripts(), self.rng.choice(SCRIPT_NAMES), self.rng.random()
            unused = [other for other in SCRIPT_NAMES if other not in scripts]
            changes: Record
            if name not in scripts or choice < 0.25:
                text = f"# version {next(self.serial)}\r\nkeep;\r\n"
                command, changes = f"PUTSCRIPT {quote(name)} {{{len(text)}+}}\r\n{text}", {"scripts": {name: text}}
            elif choice < 0.45 and unused:
                text = sieve.command(f"GETSCRIPT {quote(name)}")[0]
                command = f"RENAMESCRIPT {quote(name)} {quote(unused[0])}"
                changes = {"scripts": {name: None, unused[0]: text}} | ({"active": unused[0]} if scripts[name] else {})
            elif scripts[name]:
                command, changes = 'SETACTIVE ""', {"active": None}
            elif choice < 0.7:
                command, changes = f"SETACTIVE {quote(name)}", {"active": name}
            else:
                command, changes = f"DELETESCRIPT {quote(name)}", {"scripts": {name: None}}
            with self.operation("sieve", **changes):
                sieve.command(command)

    def tamper(self, _imap: Imap) -> None:
        """A reader tries every change. The model knows of none, so any that has an effect fails the verdict."""
        reader = self.member("read").open(Imap)
        try:
            folder, other = self.rng.choice(self.folders(reader)), quote(self.destination(reader))
            # imaplib raises for a folder that the server has opened read-only, as it should.
            with contextlib.suppress(reader.readonly):
                reader.select(quote(folder))
            reader.is_readonly = True
            with self.operation("tamper", folder=folder):
                reader.uid("FETCH", "*", "(BODY[HEADER])")
                reader.uid("STORE", "1:*", "FLAGS", "(\\Deleted tampered)")
                reader.uid("MOVE", "1:*", other)
                reader.uid("COPY", "1:*", other)
                reader.expunge()
                reader.close()
                reader.append(other, "", "", messages.compose(self.new_token()))
                reader.rename(quote(folder), "tampered")
                reader.create("tampered/child")
                reader.delete(quote(folder))
        finally:
            reader.shutdown()

    def sender(self, submission: bool) -> str:
        """The address from which this user gets mail."""
        return str(self.account.address) if submission else "sender@foreign.test"

    def send(self, content: bytes, kind: str, submission: bool) -> None:
        """Send a message to this user. Each 250 counts as one message, also for content that was sent before."""
        address, token = self.account.address, messages.token_in(content)
        with contextlib.closing(self.device().open(lambda account: account.smtp(submission))) as smtp:
            if smtp.mail(self.sender(submission))[0] != 250 or smtp.rcpt(address)[0] != 250:
                raise Refused("sender or recipient")
            with self.operation(
                "deliver", to="INBOX", messages=[{"token": token, "flags": []}], submission=submission, kind=kind
            ) as record:
                code, text = smtp.data(content)
                record["answer"] = f"{code} {text.decode()}"
                # 421 comes from a server that is going down, whatever it has done with the message.
                if code != 250:
                    raise (EOFError if code in (421, -1) else Refused)(record["answer"])
            smtp.quit()

    def receive_mail(self) -> None:
        """Send messages until the user stops."""
        rng = random.Random(f"{self.seed} mail")
        content, submission = b"", False
        while not self.stopping.wait(rng.uniform(0, 2 * MEAN_DELIVERY_PAUSE_SECONDS)):
            choice = rng.random()
            if content and choice < IDENTICAL_SHARE:
                kind = "identical"
            elif self.fetched and choice < IDENTICAL_SHARE + PAST_SHARE:
                kind, submission = rng.choice(past.KINDS), rng.random() < 0.3
                content = past.derive(kind, rng.choice(self.fetched), self.new_token(), self.sender(submission))
            else:
                kind, submission = "new", rng.random() < 0.3
                content = messages.compose(self.new_token(), self.sender(submission))
            with contextlib.suppress(*ERRORS):
                self.send(content, kind, submission)

    def work(self) -> None:
        """Do random things until the user stops."""
        weights: dict[Callable[[Imap], None], int] = {
            self.append: 20,
            self.expunge: 14,
            self.store: 14,
            self.create: 7,
            self.delete: 3,
            self.rename: 4,
            self.subscribe: 4,
            self.pop3: 3,
            self.sieve: 5,
            self.tamper: 4 if self.members else 0,
            lambda imap: self.transfer(imap, "copy"): 9,
            lambda imap: self.transfer(imap, "move"): 14,
        }
        while not self.stopping.wait(self.rng.uniform(0, 2 * MEAN_PAUSE_SECONDS)):
            number = self.rng.randrange(IMAP_SESSIONS)
            if self.account.two_sites and self.rng.random() < RECONNECT_SHARE:
                self.drop_session(number)
            try:
                if number not in self.sessions:
                    self.sessions[number] = self.login_of(number).open(Imap)
                self.rng.choices(list(weights), list(weights.values()))[0](self.sessions[number])
            except ERRORS as error:
                now = time.time()
                self.write(
                    {
                        "owner": self.owner,
                        "op": "reconnect",
                        "begin": now,
                        "end": now,
                        "outcome": "unknown",
                        "error": repr(error)[:200],
                    }
                )
                self.drop_session(number)

    def drop_session(self, number: int) -> None:
        """Close an IMAP session, if it is open."""
        if number in self.sessions:
            self.selected.pop(self.sessions[number], None)
            with contextlib.suppress(OSError):
                self.sessions.pop(number).shutdown()

    def follow_input(self) -> None:
        """Take new addresses from standard input, and stop at its end."""
        for line in sys.stdin:
            self.account.address = line.strip()
        self.stopping.set()


def main() -> None:
    """Work until standard input ends."""
    user = User(json.loads(sys.stdin.readline()))
    threading.Thread(target=user.follow_input, daemon=True).start()
    receiver = threading.Thread(target=user.receive_mail)
    receiver.start()
    try:
        user.work()
    finally:
        user.stopping.set()
        receiver.join()


if __name__ == "__main__":
    main()
