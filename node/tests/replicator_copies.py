"""Copies of one mailbox in a temporary directory, and a stand-in that changes their files as Dovecot does."""

import json
import os
import shutil
import struct
import time

from ha_mail.store.replicator import index, index_repair, index_writer, message, opening, wire
from ha_mail.store.replicator.mailbox import Mailbox
from ha_mail.store.replicator.observe import Authority, observe
from ha_mail.store.replicator.replica import Replica
from ha_mail.store.replicator.sync import Host, Sync
from ha_mail.store.replicator.uid_blocks import Promotion

NAME = "example.org/anna"


def message_file(guid, queue_id="", body=b"text", recipient="Anna@example.org", marks=""):
    head = (
        (
            f"Return-Path: <a@example.net>\nDelivered-To: {recipient}\n{marks}Received: from client\n"
            f"\tby mail1.example.org (Postfix) with ESMTP id {queue_id}\n"
        )
        if queue_id
        else ""
    )
    text = f"{head}Subject: {guid}\n\n".encode() + body
    return b"2 M1e C1\n\x01\x02N          %016X\n" % len(text) + text + f"\n\x01\x03\nR1\nG{guid}\n\n".encode()


def through_json(value):
    return json.loads(json.dumps(value))


class Copy:
    """One node's copy."""

    def __init__(self, root, node):
        self.root, self.node, self.floor = f"{root}/{node}", node, ""
        os.makedirs(self.root)
        self.mailbox = Mailbox(self.root, NAME)
        self.home = self.mailbox.home
        self.requests = []
        self.others, self.is_down = [], False  # the copies that a repair may ask
        self.network = lambda _operation, contents: contents

    def restart(self):
        self.mailbox.close()
        self.mailbox = Mailbox(self.root, NAME)

    def open(self, floor=None, promotions=0):
        self.floor = floor or self.floor
        promotion = Promotion("s1", self.floor, promotions, block=ord(self.node[0]) % 4)
        with self.mailbox.locked():
            opening.open_mailbox(
                self.mailbox, promotion, lambda folder: index_repair.ask(map(self.calling, self.others), folder)
            )
        return self

    def observe(self):
        with self.mailbox.locked():
            observe(self.mailbox, Authority.PRIMARY)

    def calling(self, other):
        def call(operation, arguments, contents):
            if other.is_down:
                raise wire.Unavailable(f"{other.node} is down")
            self.requests.append((operation, sum(map(len, contents))))
            replica = Replica(other.mailbox, self.node, lambda: None)
            result, parts = replica.handle(operation, through_json(arguments), self.network(operation, contents))
            return through_json(result), self.network(operation, parts)

        return call

    def syncing(self, other):
        def others():
            return {copy.node: self.calling(copy) for copy in self.others if copy is not other}

        return Sync(self.mailbox, other.node, self.calling(other), Host(lambda: None, lambda: None, others))

    def sync(self, other, compare=False, named=None):
        self.syncing(other).run(compare, named)

    def scrub(self, *others):
        """Returns the ids of lost messages."""
        runs = [self.syncing(other) for other in others]
        for run in runs:
            run.verify_catalogs()
            run.scrub(lambda _size: None)
        return [name for run in runs for name in run.lost]

    def named(self, *names):
        """As Dovecot's hook reports them."""
        return frozenset((name, index.read(self.home.folder(name)).uidvalidity) for name in names)

    def create(self, name):
        if name not in self.folders():
            counter = f"{self.home.path}/mail/dovecot-uidvalidity"
            with open(counter, "a+") as file:
                file.seek(0)
                uidvalidity = int(file.read() or "1", 16) + 1
                file.truncate(0)
                file.write(f"{uidvalidity:08x}")
            os.makedirs(self.home.folder(name))
            with open(f"{self.home.folder(name)}/{index.LOG}", "wb") as file:
                file.write(index_writer.new_log(os.urandom(16).hex(), uidvalidity))

    def _add(self, name, place, flags=0, keywords=()):
        self.create(name)
        with index_writer.locked(self.home.folder(name)) as locked:
            uid = locked.index.next_uid
            place(self.home.message(name, uid))
            locked.commit(index_writer.append([(uid, flags, keywords)]))
        return uid

    def append(self, name, guid=None, queue_id="", flags=0, keywords=(), body=b"text"):  # noqa: PLR0917
        guid = guid or os.urandom(16).hex()

        def write(path):
            with open(path, "xb") as file:
                file.write(message_file(guid, queue_id, body))

        return self._add(name, write, flags, keywords)

    def copy(self, name, uid, target):
        return self._add(target, lambda path: os.link(self.home.message(name, uid), path))

    def expunge(self, name, uid):
        with index_writer.locked(self.home.folder(name)) as locked:
            locked.commit(index_writer.expunge([uid]))
        if os.path.exists(self.home.message(name, uid)):
            os.unlink(self.home.message(name, uid))

    def move(self, name, uid, target):
        self.copy(name, uid, target)
        self.expunge(name, uid)

    def delete(self, name):
        guid = index.read(self.home.folder(name)).guid
        shutil.rmtree(self.home.folder(name))
        with open(f"{self.home.path}/mail/dovecot.mailbox.log", "ab") as file:
            file.write(struct.pack(">B3x16sI", 1, bytes.fromhex(guid), int(time.time())))

    def folders(self):
        return sorted(self.home.scan().folders)

    def contents(self):
        """{folder: {UID: GUID}} as a client would see it; None for a message whose file is bad."""

        def guid(name, uid):
            try:
                return message.read(self.home.message(name, uid)).guid
            except message.Damaged:
                return None

        return {
            name: {uid: guid(name, uid) for uid in index.read(self.home.folder(name)).flags} for name in self.folders()
        }

    def view(self):
        """{folder: (GUID, UIDVALIDITY, {UID: (GUID, flags, keywords)})}"""
        states = {name: index.read(self.home.folder(name)) for name in self.folders()}
        return {
            name: (
                states[name].guid,
                states[name].uidvalidity,
                {uid: (guid, states[name].flags[uid], states[name].keywords_of(uid)) for uid, guid in messages.items()},
            )
            for name, messages in self.contents().items()
        }

    def guids(self, name=None):
        return sorted(
            guid for folder, messages in self.contents().items() if name in (None, folder) for guid in messages.values()
        )
