"""The last mail server of three, in a real service whose peers and witnesses do not answer."""

import contextlib
import os
import pathlib
import shutil
import socket
import tempfile
import threading
import time

import pytest
from replicator_copies import NAME, Copy
from test_replicator_service import until

from ha_mail import Problem, daemon
from ha_mail.store.replicator import backup_api, disk, forcing, moving, replays
from ha_mail.store.replicator.election import Role, State
from ha_mail.store.replicator.seat_store import SeatStore
from ha_mail.store.replicator.service import Service
from ha_mail.store.replicator.settings import Settings

# c has a copy of "kept", and stands in for the holders of "orphan".
SEATS = {"kept": ["a", "c"], "orphan": ["c", "a"]}


class Site:
    def __init__(self, root, witness):
        self.root, self.witness, self.services = root, witness, []
        self.copies = {node: Copy(root, node) for node in "abc"}
        os.mkdir(f"{root}/tunnels")

    def boot(self, node, stored=None):
        """With an empty /run, and on c with the addresses of all seats."""
        paths = {name: tempfile.mkdtemp(dir=self.root) for name in ("run", "vrrp", "copies")}
        os.makedirs(f"{self.root}/{node}.state", exist_ok=True)
        pathlib.Path(paths["run"], "booted").touch()
        disk.write(f"{self.root}/{node}/.copy", node.encode())
        disk.remove(f"{self.root}/tunnels/{node}")
        os.symlink(f"{paths['run']}/socket", f"{self.root}/tunnels/{node}")
        for seat in SEATS if node == "c" else ():
            disk.write(f"{paths['vrrp']}/{seat}", f"MASTER 254 {time.time():.6f}\n".encode())
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        settings = Settings(
            node,
            SEATS,
            port,
            2,
            [self.witness],
            sorted(set("abc") - {node}),
            boot_wait_seconds=600,
            mark=f"{self.root}/{node}/.copy",
            tunnels=f"{self.root}/tunnels",
            state=f"{self.root}/{node}.state",
            **paths,
        )
        if stored:
            SeatStore(settings, node).save(stored)
        self.services.append(Service(settings, lambda: {NAME: "orphan"}))
        self.services[-1].start()
        return self.services[-1]


@pytest.fixture
def site(monkeypatch):
    # A thread that outlives its directory must not end the test run.
    monkeypatch.setattr(
        daemon, "spawn", lambda work, *rest: threading.Thread(target=work, args=rest, daemon=True).start()
    )
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        created = Site(tempfile.mkdtemp(), unused.getsockname())
        created.boot("c", {"kept": State(epoch=(1, "a"), filled=True), "orphan": State(epoch=(1, "a"))})
        yield created
    for service in created.services:
        service.stopping.set()
    time.sleep(1.5)
    with contextlib.suppress(OSError):
        shutil.rmtree(created.root)


def is_primary(service, seat):
    return service.seats.table.states[seat].role is Role.PRIMARY


def recover(survivor):
    forcing.declare_lost(survivor.seats, ["a", "b"])
    assert forcing.serve_empty(survivor.seats, survivor.placement, force=True) == ["orphan"]
    until(lambda: all(is_primary(survivor, seat) for seat in SEATS))


def test_the_survivor_serves_once_all_others_are_declared_lost_and_after_a_reboot(site):
    [survivor] = site.services
    with pytest.raises(Problem, match="a does not answer"):
        forcing.serve_empty(survivor.seats, survivor.placement, force=False)
    assert forcing.declare_lost(survivor.seats, ["a"])
    until(lambda: "no other node answers" in survivor.seats.table.states["kept"].refused)
    recover(survivor)
    assert not forcing.declare_lost(survivor.seats, ["a", "b"])
    assert [request["seat"] for request in survivor.replays.requests] == ["kept"]
    assert backup_api.confirm(survivor.primary, "orphan", NAME)["confirmed"]

    survivor.stopping.set()
    time.sleep(1.5)
    rebooted = site.boot("c")
    until(lambda: all(is_primary(rebooted, seat) for seat in SEATS))


def test_a_stall_before_the_restore_replays_no_mail_from_before_the_promotion(site, monkeypatch):
    """That would revive mail that was purged before the backup."""
    [survivor] = site.services
    began = time.time()
    forcing.declare_lost(survivor.seats, ["a", "b"])
    with monkeypatch.context() as stalled:
        stalled.setattr(survivor.membership, "is_connected", lambda _now: False)
        assert forcing.serve_empty(survivor.seats, survivor.placement, force=True) == ["orphan"]
        until(lambda: survivor.seats.table.states["orphan"].role is Role.SUSPECT)
    until(lambda: any(request["seat"] == "orphan" for request in survivor.replays.requests))
    [since] = [request["since"] for request in survivor.replays.requests if request["seat"] == "orphan"]
    assert since >= began - replays.MARGIN_SECONDS - 1


def test_a_survivor_without_an_address_declares_the_others_lost_at_once(site):
    [survivor] = site.services
    for seat in SEATS:
        disk.write(f"{survivor.seats.settings.vrrp}/{seat}", b"FAULT 0 0\n")
    until(lambda: survivor.seats.table.states["kept"].role is Role.REPLICA and not survivor.seats.connected)
    began = time.monotonic()
    forcing.declare_lost(survivor.seats, ["a", "b"])
    assert survivor.seats.connected
    assert time.monotonic() - began < forcing.FORCE_SECONDS / 2


def test_a_node_that_returns_counts_again_and_its_mail_is_merged_although_it_holds_no_seat(site):
    [survivor] = site.services
    site.copies["b"].open("before the loss").append("INBOX", "1" * 32)
    recover(survivor)
    survivor.primary.open(NAME, "orphan")
    site.copies["c"].append("INBOX", "2" * 32)

    returned = site.boot("b")
    until(lambda: survivor.membership.lost.names == {"a"} and "orphan" in survivor.primary.links["b"].member.states)
    until(lambda: returned.seats.table.states["orphan"].epoch == survivor.seats.table.states["orphan"].epoch)
    until(lambda: disk.read_json(f"{site.root}/c.state/lost-members.json") == ["a"])
    with pytest.raises(Problem, match="b answers"):
        forcing.declare_lost(survivor.seats, ["b"])
    for _time in range(2):
        moving.offer(returned.primary, NAME, "orphan")
        assert site.copies["c"].guids() == ["1" * 32, "2" * 32]


def test_an_unknown_node_cannot_be_declared_lost(site):
    [survivor] = site.services
    with pytest.raises(Problem, match="found c, x, expected other mail servers: a, b"):
        forcing.declare_lost(survivor.seats, ["a", "c", "x"])
    assert not survivor.membership.lost.names
