"""What the replicator tells once.sieve about an earlier delivery."""

import email.utils
import os
import random
import socket
import tempfile
import threading
import time
import types

import pytest
from replicator_copies import NAME, Copy
from replicator_fixtures import quick  # noqa: F401

from ha_mail import duplicates
from ha_mail.dovecot import reservations
from ha_mail.store.replicator import delivery_api, earlier_delivery
from ha_mail.store.replicator.election import Role, State
from ha_mail.store.replicator.mailbox import Store
from ha_mail.store.replicator.seat_table import SeatTable
from ha_mail.store.replicator.sessions import Sessions


def new_guid():
    return (os.urandom(4) + int(time.time()).to_bytes(4, "little") + os.urandom(8)).hex()


def head(queue_id, recipient="anna@example.org", node="mail1", marks=None):
    marks = f"X-HA-Mail-Repeated: {queue_id}\n" if marks is None else marks
    return (
        f"Return-Path: <a@example.net>\nDelivered-To: {recipient}\n{marks}Received: from client\n"
        f"\tby {node}.example.org (Postfix) with ESMTP id {queue_id}; {email.utils.formatdate()}\n\n"
    ).encode()


class Node(Copy):
    def __init__(self, root):
        super().__init__(root, "a")
        self.primary = types.SimpleNamespace(
            settings=types.SimpleNamespace(root=self.root, run=root),
            store=Store(self.root),
            sessions=Sessions(root),
            table=SeatTable({"s1": State(Role.PRIMARY, term="t")}),
        )
        with self.primary.store.use(NAME) as self.mailbox:
            self.primary.sessions.set_opened(NAME, "s1", "t")

    def deliver(self, queue_id, folder="INBOX"):
        return self.append(folder, new_guid(), queue_id)

    def ask(self, queue_id, **options):
        return delivery_api.answer(self.primary, "anna@example.org", self.home.path, head(queue_id, **options))


@pytest.fixture
def node(monkeypatch):
    with tempfile.TemporaryDirectory() as root:  # short enough for the path of a socket
        monkeypatch.setattr(reservations, "DIRECTORY", f"{root}/reserved")
        monkeypatch.setattr(duplicates, "COUNTERS", f"{root}/count")
        created = Node(root)
        yield created.open("first")
        created.mailbox.close()


def test_a_delivery_that_the_catalog_has_not_seen_yet_is_found_and_counted(node):
    node.deliver("Q1")
    assert node.ask("Q1") == node.ask("Q1", recipient="renamed@example.org") == "yes"
    assert duplicates.counts()["delivery"] == 2


@pytest.mark.parametrize(
    "other",
    [
        {"queue_id": "Q"},
        {"queue_id": "Q11"},
        {"recipient": "anna+lists@example.org"},
        {"node": "mail2"},
        {"marks": "X-HA-Mail-Repeated: Q0\n"},
    ],
)
def test_another_delivery_is_no_evidence(node, other):
    node.deliver("Q1")
    assert node.ask(**{"queue_id": "Q1"} | other) == "no"


@pytest.mark.parametrize(("age_seconds", "expected"), [(500, "no"), (900, "yes")])
def test_an_old_message_is_checked_without_a_mark(node, monkeypatch, age_seconds, expected):
    """Its node was paused, with its clock, while another one replayed its queue."""
    date = email.utils.formatdate(time.time() - age_seconds)
    monkeypatch.setattr(email.utils, "formatdate", lambda: date)
    node.deliver("Q1")
    assert node.ask("Q1", marks="") == expected


def test_a_tombstone_counts_for_its_subaddress_only(node):
    node.deliver("Q1")
    node.observe()
    node.expunge("INBOX", 1)
    assert (node.ask("Q1"), node.ask("Q1", recipient="anna+lists@example.org")) == ("yes", "no")


@pytest.mark.parametrize("seed", range(10))
def test_a_stored_delivery_is_found_after_moves_copies_and_lost_catalogs(node, monkeypatch, seed):
    monkeypatch.setattr(earlier_delivery, "FIRST_OFFSET", 1)
    rng, folders, delivered = random.Random(seed), ["INBOX", "Lists", "Lists/Old"], []
    for step in range(40):
        places = [(name, uid) for name, messages in node.contents().items() for uid in messages]
        action = rng.choice(["deliver", "move", "copy", "observe", "lose"]) if places else "deliver"
        if action == "deliver":
            delivered.append(f"Q{step}")
            node.deliver(delivered[-1], rng.choice(folders))
        elif action == "observe":
            node.observe()
        elif action == "lose":
            node.mailbox.close()
            os.unlink(f"{node.home.state}/catalog.sqlite")
        else:
            getattr(node, action)(*rng.choice(places), rng.choice(folders))
        assert (node.ask(rng.choice(delivered)), node.ask(f"NEW{step}")) == ("yes", "no")


def test_of_the_messages_without_an_id_only_the_recent_ones_are_read(node, monkeypatch):
    for _old in range(100):
        node.append("INBOX", new_guid())
    time.sleep(0.05)
    since = time.time() - 0.025
    recent = {node.append("INBOX", new_guid()) for _recent in range(20)}
    node.observe()
    monkeypatch.setattr(earlier_delivery.delivery, "stored_at", lambda _guid: since)
    found = {row.uid for row in earlier_delivery._recent_without_id(node.mailbox, since)}
    assert recent <= found and len(found) < 50


@pytest.mark.parametrize("is_observed", [True, False])
@pytest.mark.parametrize("damage", [os.unlink, lambda path: os.truncate(path, os.stat(path).st_size - 10)])
def test_a_row_without_its_file_is_no_evidence_and_reserves_nothing(node, damage, is_observed):
    path = node.home.message("INBOX", node.deliver("Q1"))
    if is_observed:
        node.observe()
    damage(path)
    assert node.ask("Q1") == "search"
    assert reservations.find_or_reserve(node.home.path, "Q1", "", lambda: "") == ""


def test_a_reservation_holds_between_the_replicator_and_the_search(node, monkeypatch):
    assert (node.ask("Q1"), node.ask("Q1")) == ("no", "later")
    with pytest.raises(reservations.Reserved):
        reservations.find_or_reserve(node.home.path, "Q1", "", lambda: "")
    node.deliver("Q1")
    assert node.ask("Q1") == "yes"
    reservations.find_or_reserve(node.home.path, "Q2", "", lambda: "")
    assert node.ask("Q2") == "later"
    later = time.monotonic() + reservations.RESERVED_SECONDS + 1
    monkeypatch.setattr(time, "monotonic", lambda: later)
    assert node.ask("Q2") == "no"
    assert len(os.listdir(reservations.DIRECTORY)) == 2, "Q2, and the time of the next cleanup"


@pytest.mark.parametrize(("mailbox", "expected"), [(NAME, "yes"), (f"{NAME}+2", "search")])
def test_a_replay_is_answered_only_for_the_mailbox_that_it_names(node, mailbox, expected):
    node.deliver("Q1")
    assert node.ask("Q1", marks=f"X-HA-Mail-Repeated: Q1\nX-HA-Mail-Repeated-For: {mailbox}\n") == expected


@pytest.mark.parametrize("state", [State(Role.REPLICA, term="t"), State(Role.PRIMARY, term="next")])
def test_only_the_primary_that_opened_the_mailbox_answers(node, state):
    node.deliver("Q1")
    node.primary.table.states = {"s1": state}
    assert node.ask("Q1") == "search"


@pytest.mark.parametrize("home", ["", NAME, f"/srv/shared/{NAME}"])
def test_a_home_elsewhere_is_searched(node, home):
    node.deliver("Q1")
    assert delivery_api.answer(node.primary, "anna@example.org", home, head("Q1")) == "search"


def test_sieve_gets_an_answer_in_time_also_from_a_locked_mailbox(node, monkeypatch):
    def execute():
        with socket.socket(socket.AF_UNIX) as client:
            client.settimeout(30)
            client.connect(server.server_address)
            client.sendall(f"VERSION\tscript\t4\t0\nenv_USER=anna\nenv_HOME={node.home.path}\n-\n\n".encode())
            client.sendall(head("Q1") + b"text\n" * 200_000)
            client.shutdown(socket.SHUT_WR)
            return client.recv(100)

    monkeypatch.setattr(delivery_api, "LOCK_SECONDS", 0.1)
    node.deliver("Q1")
    with delivery_api.server(node.primary) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        assert execute() == b"yes+\n"
        with node.mailbox.locked():
            assert execute() == b"search+\n"
        server.shutdown()
