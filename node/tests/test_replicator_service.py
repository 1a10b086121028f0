"""Three services in one process, connected by their sockets. The test plays keepalived and Dovecot's hook."""

import contextlib
import dataclasses
import os
import poplib
import shutil
import socket
import tempfile
import threading
import time
import urllib.error
import urllib.request
from unittest import mock

import pytest
from replicator_copies import NAME, Copy

from ha_mail import Problem, daemon
from ha_mail.store.replicator import disk, election, forcing, membership, moving, sieve_barrier, status, stores
from ha_mail.store.replicator.election import Role
from ha_mail.store.replicator.home import Home
from ha_mail.store.replicator.link import CatchUp, Link
from ha_mail.store.replicator.seat_table import SeatTable
from ha_mail.store.replicator.service import Service
from ha_mail.store.replicator.settings import Settings

SEATS = {"s1": ["a", "b"], "s2": ["c", "b"]}


def until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


class Site:
    def __init__(self, root):
        self.root, self.placement, self.services = root, {NAME: "s1"}, {}
        self.copies = {node: Copy(root, node) for node in "abc"}
        os.mkdir(f"{root}/tunnels")
        for node in "abc":
            paths = {name: f"{root}/{node}.{name}" for name in ("run", "state", "vrrp", "copies")}
            for path in paths.values():
                os.mkdir(path)
            disk.write(f"{root}/{node}/.copy", node.encode())
            os.symlink(f"{paths['run']}/socket", f"{root}/tunnels/{node}")
            with socket.create_server(("127.0.0.1", 0)) as free:
                port = free.getsockname()[1]
            settings = Settings(
                node,
                SEATS,
                port,
                2,
                [],
                sorted(set("abc") - {node}),
                sync_timeout_seconds=30,
                mark=f"{root}/{node}/.copy",
                tunnels=f"{root}/tunnels",
                **paths,
            )
            self.services[node] = Service(settings, lambda: dict(self.placement))
            self.services[node].start()

    def give_address(self, seat, master):
        for node in sorted(SEATS[seat], key=lambda node: node == master):
            state = "MASTER" if node == master else "BACKUP"
            disk.write(f"{self.root}/{node}.vrrp/{seat}", f"{state} 254 {time.time():.6f}\n".encode(), durable=False)
        until(lambda: self.services[master].seats.table.states[seat].role is Role.PRIMARY)

    def settle(self):
        until(
            lambda: (
                not any(status.outstanding(status.collect(one.primary, one.seats)) for one in self.services.values())
            )
        )

    def hook(self, node, path, seat="s1", secret=None, folder=None):
        service = self.services[node]
        body = f"{secret or service.secret} {seat} {NAME}".encode()
        try:
            url, headers = f"http://127.0.0.1:{service.settings.port}/{path}", {"X-Folder": folder} if folder else {}
            return urllib.request.urlopen(urllib.request.Request(url, body, headers), timeout=60).status
        except urllib.error.HTTPError as error:
            return error.code


@pytest.fixture
def site(monkeypatch):
    # On a loaded machine a late heartbeat must not turn the handover into a failover.
    monkeypatch.setattr(election, "HANDOVER_SECONDS", 30)
    monkeypatch.setattr(election, "REFUSAL_SECONDS", 30)
    monkeypatch.setattr(membership, "SILENCE_SECONDS", 30)
    monkeypatch.setattr(membership.Member.is_direct, "__defaults__", (30,))
    # A thread that outlives its directory must not end the test run.
    monkeypatch.setattr(
        daemon, "spawn", lambda work, *rest: threading.Thread(target=work, args=rest, daemon=True).start()
    )
    root = tempfile.mkdtemp()  # short enough for the paths of sockets
    created = Site(root)
    try:
        created.give_address("s1", "a")
        created.give_address("s2", "c")
        created.settle()
        assert created.hook("a", "open") == 200
        created.copies["a"].append("INBOX")
        assert created.hook("a", "committed") == 200
        yield created
    finally:
        for service in created.services.values():
            service.stopping.set()
        time.sleep(1.5)
        with contextlib.suppress(OSError):
            shutil.rmtree(root)


def test_a_write_is_on_the_replica_when_the_hook_returns_and_a_handover_keeps_the_uids(site):
    assert site.copies["b"].contents() == site.copies["a"].contents() != {}
    assert (site.hook("b", "open"), site.hook("a", "open", secret="guessed")) == (503, 403)
    with pytest.raises(Problem, match="a is the primary of s1 and answers"):
        forcing.promote(site.services["b"].seats, site.services["b"].placement, "s1", force=True)
    site.settle()
    site.copies["a"].append("INBOX")
    site.hook("a", "changed")
    site.give_address("s1", "b")
    assert site.hook("b", "open") == 200
    assert site.copies["b"].contents() == site.copies["a"].contents()
    assert site.copies["b"].append("INBOX") == 3


def test_the_hook_names_a_folder_and_any_other_header_means_a_scan(site):
    primary, stored = site.copies["a"], "R&-D/&U,BTFw- Entw&APw-rfe"
    primary.create(stored)
    site.hook("a", "committed")
    site.settle()
    [(_name, uidvalidity)] = primary.named(stored)
    name = "R&D/台北 Entwürfe".encode().hex()
    for header in (f"{uidvalidity} {name}", f"{uidvalidity + 1} {name}", f"{uidvalidity} 2e2e", "1 ff", "nonsense"):
        primary.append(stored)
        with mock.patch.object(Home, "scan", autospec=True, side_effect=Home.scan) as scan:
            assert site.hook("a", "committed", folder=header) == 200
        assert scan.called == (header != f"{uidvalidity} {name}")
        assert site.copies["b"].contents() == primary.contents()


def test_a_logout_causes_a_sync_only_if_something_has_changed(site):
    service = site.services["a"]
    site.settle()
    with mock.patch.object(service.primary, "enqueue") as enqueue:
        service.primary.session_ended(NAME, "s1")
    assert not enqueue.called
    service.primary.links["b"].catch_ups["s1"].next_sweep = float("inf")
    site.copies["a"].append("INBOX")
    disk.write(f"{service.settings.run}/logout", b"")
    os.rename(f"{service.settings.run}/logout", f"{service.settings.run}/ended/s1,{NAME.replace('/', ':')}")
    until(lambda: len(site.copies["b"].guids()) == 2)


def test_the_election_hears_of_each_sync_after_the_catch_up(site):
    began = time.monotonic()
    site.copies["a"].append("INBOX")
    assert site.hook("a", "committed") == 200
    assert site.services["a"].seats.inputs("s1", time.monotonic()).synced_at >= began


@pytest.mark.parametrize(("role", "expected"), [(Role.CLOSING, 9), (Role.PRIMARY, 1)])
def test_a_seat_that_waits_behind_a_closing_one_is_not_stalled(role, expected):
    states = {"s1": election.State(role), "s2": election.State(Role.CLOSING), "s3": election.State(Role.CLOSING)}
    link = Link.__new__(Link)
    link._table = SeatTable(states)
    link.catch_ups = {
        "s1": CatchUp((), finished_at=1, synced_at=9),
        "s2": CatchUp((), finished_at=1, synced_at=1),
        "s3": CatchUp(()),
    }
    assert (link.synced_at("s2"), link.synced_at("s3")) == (expected, membership.NEVER)


def test_a_script_is_on_the_replica_when_the_login_of_its_session_returns(site):
    service, script = site.services["a"], "sieve/rules.sieve"
    site.settle()
    disk.write(f"{service.settings.run}/sieve/4711,s1,{NAME.replace('/', ':')},id", b"")
    site.copies["a"].home.write_file(script, b"keep;")
    with contextlib.closing(poplib.POP3(sieve_barrier.ADDRESS, service.settings.port, 60)) as client:
        client.user("4711")
        client.pass_("unused")
        assert site.copies["b"].home.read_file(script) == b"keep;"


def test_a_moved_mailbox_is_retired_only_when_both_new_holders_have_every_message(site):
    assert [moving.take(site.services[node].primary, NAME, "s2") for node in "abc"] == [False, True, True]
    site.copies["a"].append("INBOX")  # after the last fetch, so only the old copy has it
    site.placement[NAME] = "s2"
    for service in site.services.values():
        service.placement.refresh(0)
    assert [moving.retire(site.services[node].primary, NAME, "s2") for node in "abc"] == [True, False, False]
    assert len(site.copies["c"].guids()) == len(site.copies["b"].guids()) == 2
    assert not os.path.exists(site.copies["a"].home.path)
    assert len(os.listdir(f"{site.root}/a/.replication/retired")) == 1


def test_a_moved_mailbox_stays_while_a_holder_lacks_a_message_or_it_changes(site):
    old, primary, lacking = site.copies["a"], site.services["a"].primary, moving._lacking

    def deliver_meanwhile(*arguments):
        old.append("INBOX")
        return lacking(*arguments)

    moving.take(site.services["c"].primary, NAME, "s2")
    site.placement[NAME] = "s2"
    for service in site.services.values():
        service.placement.refresh(0)
    old.append("INBOX")
    with mock.patch.object(moving, "hand_in"), pytest.raises(Problem, match="c lacks 1 of the 2 messages"):
        moving.retire(primary, NAME, "s2")
    with mock.patch.object(moving, "_lacking", deliver_meanwhile), pytest.raises(Problem, match="changed on a while"):
        moving.retire(primary, NAME, "s2")
    assert len(old.guids()) == 4


def test_an_account_that_moves_during_a_catch_up_does_not_hold_back_its_former_seat(site):
    primary = site.services["a"].primary
    link, moved = primary.links["b"], "example.org/moved"
    link.catch_ups["s1"].backlog.add(moved)
    link.catch_ups["s1"].finished_at = 0
    with link.queue._changed:  # or the next tick would discard it
        link.queue.add(moved, "s2", compare=True)
        job = link.queue.take({"s2"}, 0)
    link._run(job)
    assert link.is_in_sync("s1")


def test_a_change_that_is_queued_after_its_seat_has_left_does_not_wait_forever(site):
    site.give_address("s1", "b")
    site.settle()
    link = site.services["a"].primary.links["b"]
    time.sleep(1.5)  # until no worker waits for the seat any more, which would remove the job too
    link.replicate(NAME, "s1", wait=False)
    until(lambda: not link.queue.jobs())


def test_a_closed_copy_on_the_primary_ends_its_syncs_before_one_fails(site):
    primary = site.services["a"].primary
    site.settle()
    primary.settings = dataclasses.replace(primary.settings, shared="/srv/mail")
    del site.placement[NAME]
    assert primary.sync(NAME, "s1", "b", compare=True), "the directory alone may be out of date"
    stores.close(primary.settings.root, NAME)
    assert not primary.sync(NAME, "s1", "b", compare=True)


@pytest.mark.parametrize("closed_on", ["a", "b"])
def test_syncs_of_a_mailbox_end_once_it_is_back_on_the_shared_store(site, monkeypatch, closed_on):
    primary = site.services["a"].primary
    link = primary.links["b"]
    site.settle()
    primary.settings = dataclasses.replace(primary.settings, shared="/srv/mail")
    stores.close(site.services[closed_on].settings.root, NAME)
    # The tests run as root, which the mode of a closed copy does not stop.
    monkeypatch.setattr(site.services[closed_on].primary.store, "use", mock.Mock(side_effect=PermissionError))
    primary.enqueue(NAME, "s1", compare=True)
    until(lambda: NAME in link.bad)
    del site.placement[NAME]
    until(lambda: not link.queue.jobs() and not link.bad)


def test_wait_goes_on_while_the_catch_up_progresses_and_names_what_stalls():
    now = [0]

    def ask():
        seat = {
            "copy": status.SAME,
            "degraded": True,
            "refused": "",
            "serving": True,
            "role": "primary",
            "peer": "b",
            "done": min(now[0], 100),
            "of": 200,
        }
        return {"different": {}, "peers": {}, "seats": {"s1": seat}, "counters": {"catch_up_requests": 0}}

    with pytest.raises(Problem, match="DEGRADED: 100 of 200 mailboxes are in sync on b"):
        status.wait(ask, 5, clock=lambda: now[0], sleep=lambda _seconds: now.__setitem__(0, now[0] + 1))
    assert now[0] == 105


def test_metrics_have_their_names_and_labels(site):
    with urllib.request.urlopen(f"http://127.0.0.1:{site.services['a'].settings.port}/metrics", timeout=60) as response:
        text = response.read().decode()
    for sample in (
        'peer_there{peer="b"} 1.0',
        'serving{seat="s1"} 1.0',
        'peer_copied_within{peer="b",seconds="',
        "messages_lost 0.0",
    ):
        assert f"\nha_mail_replicator_{sample}" in text
