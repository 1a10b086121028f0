"""Pulls mail from the queue journals (ha_mail/postfix/journal/archive_spool.py).

A message is on two or three nodes under one key, and is fetched once. Each node is told to drop it when its file here
was read back intact and the second copy has it, so that the loss of this host loses nothing.
"""

from __future__ import annotations

import contextlib
import http.client
import io
import json
import re
import ssl
import time
from collections.abc import Callable

from ha_mail import Problem, delivery, log, tls
from ha_mail.archive import people, records, second_copy, store
from ha_mail.archive.chain import Damaged
from ha_mail.archive.records import MESSAGE, Data, Prepared
from ha_mail.archive.second_copy import COPY_WAIT_SECONDS
from ha_mail.archive.settings import Settings
from ha_mail.postfix.journal import kept, queue_file
from ha_mail.postfix.journal.archive_spool import SETTLE_SECONDS
from ha_mail.postfix.journal.links import Link
from ha_mail.postfix.journal.queue_file import Message
from ha_mail.postfix.journal.settings import Member
from ha_mail.transfer import headers

CONNECT_SECONDS, ANSWER_SECONDS = 3, 20
BATCH_BYTES = 8_000_000
# For so long a replay, or the second pass of a forward, waits for its original.
ORIGINAL_WAIT_SECONDS = 300
# Of the checks of a staged rollout that pose as mail from outside.
ROLLOUT_SENDER = "probe@sender.invalid"
KEY = re.compile(f"{kept.QUEUE.pattern}/{kept.ID.pattern}")


class Unreachable(Problem):
    """A mail server does not answer."""


class Source:
    """The journal of one mail server."""

    def __init__(self, settings: Settings, member: Member) -> None:
        self.name = member.name
        self.link = Link(member.address, settings.journal_port, member.fqdn, tls.mutual(settings.tls), CONNECT_SECONDS)
        self.clock_offset, self.after = 0.0, ""
        # When the last complete series of listings began, and the present one.
        self.complete_until = self.began_at = 0.0

    def _ask(self, method: str, path: str, body: bytes | None = None) -> bytes | None:
        """None if there is no such file."""
        try:
            for may_retry in (bool(self.link.sock), False):
                try:
                    if not self.link.sock:
                        self.link.connect()
                        self.link.sock.settimeout(ANSWER_SECONDS)
                    self.link.request(method, path, body)
                    response = self.link.getresponse()
                    content = response.read()
                    break
                except (ConnectionError, ssl.SSLEOFError):  # the node closes idle links
                    self.link.close()
                    if not may_retry:
                        raise
        except ssl.SSLCertVerificationError as error:
            raise Problem(f"The certificate of {self.name} is not trusted: {error.verify_message}.") from None
        except (OSError, http.client.HTTPException) as error:
            self.link.close()
            raise Unreachable(f"{self.name} does not answer: {error or type(error).__name__}") from None
        if response.status not in (200, 204, 404):
            self.link.close()
            raise Problem(
                f"{self.name} answers {response.status}, expected it to keep its mail for this archive. Run "
                "mail.ha.site for its site, with the same mail_archive."
            )
        return None if response.status == 404 else content

    def listing(self) -> list[str]:
        """The next page of the keys that wait; after the last one, the first."""
        self.began_at = self.began_at if self.after else time.time()
        answer = json.loads(self._ask("GET", f"/archive?after={self.after}") or "")
        self.clock_offset, self.after = answer["time"] - time.time(), answer["after"]
        return [key for key in answer["keys"] if KEY.fullmatch(key)]

    def fetch(self, key: str) -> bytes | None:
        """None if the message was refused meanwhile."""
        return self._ask("GET", f"/archive/{key}")

    def confirm(self, keys: list[str]) -> None:
        """Have the node drop these."""
        if keys:
            self._ask("POST", "/archive", json.dumps(keys).encode())


def clock_offsets(settings: Settings) -> dict[str, float]:
    """How far each mail server that answers is ahead."""
    offsets = {}
    for member in settings.sources:
        with contextlib.suppress(Problem), contextlib.closing((source := Source(settings, member)).link):
            source.listing()
            offsets[member.name] = source.clock_offset
    return offsets


def envelope_of(key: str, message: Message, history: people.History) -> Data:
    """What is recorded beside a message. The accounts are {address: id of its mailbox}."""
    envelope: Data = {
        "source": "smtp",
        "key": key,
        "time": message.arrived or int(time.time()),
        "client": message.attributes.get("log_client_address", ""),
        "login": message.attributes.get("sasl_username", ""),
        "sender": message.sender,
        "recipients": [{"address": one.address, "original": one.original} for one in message.recipients],
    }
    # The journal has looked up the recipients, unless its database did not answer.
    parties = [envelope["login"], message.sender, *(one.address for one in message.recipients)]
    accounts = {one: history.mailbox_at(one, envelope["time"]) for one in map(people.canonical, parties)}
    accounts |= {address: mailbox for address, (mailbox, _seat) in message.owners.items()}
    return envelope | {"accounts": {address: mailbox for address, mailbox in accounts.items() if mailbox}}


def readable_parties(data: bytes) -> Data:
    """What a damaged queue file still says of its envelope, for holds and erasure."""
    parties: Data = {"recipients": []}
    with contextlib.suppress(queue_file.Torn):
        for kind, value in queue_file.records(data):
            if kind == b"S":
                parties["sender"] = value[:320].decode(errors="replace")
            elif kind in (b"R", b"D"):
                parties["recipients"].append({"address": value[:320].decode(errors="replace"), "original": ""})
    return parties


def original_of(key: str, message: Message) -> str:
    """For a replay, and for the second pass of a forward: the key under which the message was accepted."""
    if (name := message.attributes.get("full_name", "")).startswith(queue_file.REPLAY_MARK):
        return name.removeprefix(queue_file.REPLAY_MARK)
    if message.attributes.get("content_filter") == "smtp:":
        # The two passes wrote the two topmost Received fields. Anything below them is the sender's text.
        fields = (field.decode("ascii", "replace").partition(":") for field in headers.fields(message.content))
        received = [value for name, _colon, value in fields if name.lower() == "received"]
        second, first = map(delivery.BY_POSTFIX.search, [*received, "", ""][:2])
        if first and second and key.endswith(f"/{second[2]}"):
            return f"{key.partition('/')[0]}/{first[2]}"
    return ""


class Feed:
    """For one thread."""

    def __init__(self, settings: Settings, on_progress: Callable[[], None] = lambda: None) -> None:
        self.settings, self.on_progress = settings, on_progress
        self.history, self.history_number = people.History(), 0
        self.waiting_since: dict[str, float] = {}

    def _is_probe(self, message: Message) -> bool:
        addresses = [one.address for one in message.recipients]
        if message.sender != ROLLOUT_SENDER or not addresses:
            addresses.append(message.sender)
        return bool(self.settings.probe_domain) and all(
            address.lower().endswith(f"@{self.settings.probe_domain}") for address in addresses
        )

    def _store(self, batch: list[tuple[Prepared, str]]) -> None:
        """A repetition is left out only if its original is in the archive."""
        with store.session(self.settings) as session:
            index, now = session.index, time.monotonic()
            session.append([one for one, original in batch if not original and not index.number_of(one.key)])
            for record, original in batch:
                if original and not index.number_of(record.key):
                    if number := index.number_of(original):
                        index.add_key(record.key, number)
                    elif now - self.waiting_since.setdefault(record.key, now) >= ORIGINAL_WAIT_SECONDS:
                        session.append([record])
                    else:
                        continue
                    self.waiting_since.pop(record.key, None)

    def _prepare(self, source: Source, key: str) -> tuple[Prepared, str] | None:
        """A message and the key of its original; None for one that needs no record."""
        data = source.fetch(key)
        if data is None:
            return None
        try:
            message = queue_file.parse_whole(data)
        except queue_file.Torn as torn:
            # Under a key of its own, so that an intact copy on another node is still fetched.
            log.error("the copy of %s on %s is damaged (%s), and is archived as it is", key, source.name, torn)
            envelope = {"source": "damaged", "key": key, "time": int(time.time()), **readable_parties(data)}
            return records.prepare(MESSAGE, envelope, crlf(data), f"{key}@{source.name}"), ""
        del data  # it may be large
        if self._is_probe(message):
            source.confirm([key])
            return None
        envelope = envelope_of(key, message, self.history)
        return records.prepare(MESSAGE, envelope, crlf(message.content), key), original_of(key, message)

    def _fetch(self, source: Source, keys: list[str]) -> None:
        batch, size = list[tuple[Prepared, str]](), 0
        try:
            for key in keys:
                with records.WHOLE_MESSAGE:
                    prepared = self._prepare(source, key)
                if prepared:
                    batch.append(prepared)
                    size += prepared[0].memory_bytes
                    del prepared
                if len(batch) == store.LARGEST_BATCH or size > BATCH_BYTES:
                    self._store(batch)
                    batch, size = [], 0
                self.on_progress()
        except Unreachable:
            self._store(batch)
            raise
        if batch:
            self._store(batch)

    def _is_safe(self, number: int, copy: Data) -> bool:
        if not self.settings.second_copy or number <= copy.get("number", 0):
            return True
        with contextlib.suppress(FileNotFoundError):
            return time.time() - (self.settings.root / records.path_of(number)).stat().st_mtime > COPY_WAIT_SECONDS
        return True  # it was removed, or is fetched again

    def _confirmable(self, source: Source, keys: list[str]) -> list[str]:
        copy, confirmed = second_copy.known(self.settings), list[str]()
        if copy.get("diverged"):
            return []
        with store.session(self.settings) as session:
            for key in keys:
                name = key if session.index.number_of(key) else f"{key}@{source.name}"
                number = session.index.number_of(name)
                if not number or not self._is_safe(number, copy):
                    continue
                try:
                    if not session.index.is_removed(number):
                        row = session.index.row(number)
                        records.verify(self.settings.root, number, row.file if row else "")
                    confirmed.append(key)
                except Damaged as damage:
                    log.error("%s %s is fetched again.", damage, key)
                    session.index.forget_key(name)
        return confirmed

    def _pull(self, source: Source, keys: list[str]) -> None:
        with store.session(self.settings) as session:
            for event in session.index.events(*store.HISTORY, after=self.history_number):
                self.history.add(event.data, event.time)
                self.history_number = event.number
            known = session.index.number_of
            new = [key for key in keys if not known(key) and not known(f"{key}@{source.name}")]
        self._fetch(source, new)
        for start in range(0, len(keys), store.LARGEST_BATCH):
            source.confirm(self._confirmable(source, keys[start : start + store.LARGEST_BATCH]))
            self.on_progress()

    def pull(self, source: Source) -> bool:
        """One page of one node; returns whether another follows."""
        if keys := source.listing():
            self._pull(source, keys)
        if not source.after:
            source.complete_until = source.began_at - SETTLE_SECONDS - 1
        return bool(source.after)


def crlf(message: bytes) -> bytes:
    """With the line ends of SMTP and IMAP, also after the last line."""
    if message.count(b"\n") != message.count(b"\r\n"):
        converted = io.BytesIO()
        for piece in records.pieces(message):
            converted.write(piece.replace(b"\r\n", b"\n").replace(b"\n", b"\r\n"))
        message = converted.getvalue()
    return message if message.endswith(b"\n") or not message else message + b"\r\n"
