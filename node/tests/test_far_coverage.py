"""What the standby knows about the mail that it has. Real journals on loopback, under a clock that the test moves."""

import contextlib
import dataclasses
import errno
import json
import os
import pathlib
import random
import shutil
import socket
import subprocess
import threading
import time
import types
from unittest import mock

import pytest
from journal_fixtures import record, written

from ha_mail.postfix.journal import answers, far, far_ledger, far_reporting, far_reports, links, peers, retention
from ha_mail.postfix.journal.following import Following
from ha_mail.postfix.journal.kept import Kept
from ha_mail.postfix.journal.peers import Away, Copies, Peer, Refused
from ha_mail.postfix.journal.postfix_log import DIGITS
from ha_mail.postfix.journal.settings import Member, Settings
from ha_mail.sites import coverage, rules, status
from ha_mail.sites.mail import Mail
from ha_mail.sites.settings import Site

MEMBERS = {name: Member(name, f"127.0.0.{2 + n}", f"{name}.test") for n, name in enumerate(("a1", "a2", "b1", "b2"))}
STANDBY = ("b1", "b2")
OLD, NEW = Site("a", {"a1": ""}, {}, {"s": ""}, []), Site("b", dict.fromkeys(STANDBY, ""), {}, {"s": ""}, [])
FULL = 10**18


@dataclasses.dataclass
class Message:
    accepted_at: float
    delivered_at: float | None = None


class Pair:
    """a1 accepts mail, a2 is its neighbour, and b1 and b2 are the standby. The test plays Postfix and the replicator."""

    def __init__(self, root, certificates, monkeypatch):
        # Ahead of the dates that the kernel gives to new files.
        self.now = float(int(time.time()) + 10**6)
        self.unreachable, self.previous_release, self.messages, self.mailboxes_at = set(), set(), {}, 0
        self._patch(monkeypatch)
        # It never listens, so it is also a replicator that does not answer.
        self.reserved = socket.socket()
        self.reserved.bind(("127.0.0.1", 0))
        self.port, self.settings, self.servers = self.reserved.getsockname()[1], {}, {}
        (root / "state").write_text(json.dumps({"mode": "active", "epoch": 1, "standby": True, "valid_until": FULL}))
        for name, member in MEMBERS.items():
            for part in ("journal", "postfix/incoming"):
                (root / name / part).mkdir(parents=True)
            near = tuple(one for one in MEMBERS.values() if one.name[0] == name[0] and one != member)
            self.settings[name] = Settings(
                *(name, member.address, self.port, near, (), 0, 900, 0),
                keep=14400,
                far=tuple(one for one in MEMBERS.values() if one.name[0] != name[0]),
                site_state=f"{root}/state",
                folder=f"{root}/{name}/journal",
                tls=str(certificates),
                postfix=f"{root}/{name}/postfix",
                requests=f"{root}/replays.json",
            )
            self.servers[name] = answers.Server(self.settings[name], Kept.of(self.settings[name]))
            threading.Thread(target=self.servers[name].serve_forever, args=(0.01,), daemon=True).start()
        self.ours, self.copies = self.settings["a1"], None
        self.restart()

    def _patch(self, monkeypatch):
        ask, utime = Peer.ask, os.utime

        def ask_over_the_line(peer, method, path, *rest):
            if peer.member.name in self.unreachable:
                peer.there = False
                raise Away
            if peer.member.name in self.previous_release:
                path = path.replace("/report/", "/unknown/")
            return ask(peer, method, path, *rest)

        def set_date(path, times=None, **options):
            utime(path, times or (None if "ns" in options else (self.now, self.now)), **options)

        monkeypatch.setattr(Peer, "ask", ask_over_the_line)
        monkeypatch.setattr(time, "time", lambda: self.now)
        monkeypatch.setattr(os, "utime", set_date)
        monkeypatch.setattr(os, "fsync", lambda _descriptor: None)
        for name in ("PATIENCE", "FAR_TIMEOUT_SECONDS"):
            monkeypatch.setattr(peers, name, 60)
        monkeypatch.setattr("ha_mail.postfix.journal.following.FAR_CATCH_UP_SECONDS", 60)
        for name in ("REPORT_SECONDS", "SAVE_SECONDS", "RETRY_SECONDS"):
            monkeypatch.setattr(far_reporting, name, 0)

    def stop(self):
        for descriptor in self.copies.departures.descriptors.values():
            os.close(descriptor)
        for peer in self.copies.peers + self.copies.far_peers:
            for link in peer.idle:
                link.close()

    def restart(self):
        if self.copies:
            self.stop()
        context = links.context(self.ours, server=False)
        near, distant = ([Peer(one, self.ours, context) for one in group] for group in (self.ours.peers, self.ours.far))
        self.copies = Copies(self.ours, near, lambda _addresses: {}, distant)
        self.following = Following(self.copies)

    def probe(self):
        """One turn of the thread that watches each far node -> whether one takes copies."""
        answered = pathlib.Path(self.ours.far_answered)
        answered.unlink(missing_ok=True)
        for peer in self.copies.far_peers:
            ending = threading.Event()
            ending.wait = lambda _seconds, ending=ending: ending.set()
            far.probe(peer, self.ours, ending)
        return answered.exists()

    def step(self, seconds=1):
        self.now += seconds
        self.probe()
        self.following.step()

    def accept(self, attributes=b""):
        self.now += 1
        name = "".join(DIGITS[int(self.now) // 52**power % 52] for power in range(5, -1, -1)) + "0000z1"
        path = pathlib.Path(self.ours.postfix, "incoming", name)
        path.write_bytes(attributes + written("s@x.test", [("r@y.test", "")], [b"hi"]))
        assert self.copies.accept(name)
        path.chmod(0o700)
        self.messages[name] = Message(self.now)
        return name

    def deliver(self, name):
        self.now += 1
        path = pathlib.Path(self.ours.postfix, "incoming", name)
        self.copies.departures.watch(name, str(path))
        path.write_bytes(path.read_bytes().replace(b"R\x08", b"D\x08"))
        path.unlink()
        self.messages[name].delivered_at = self.now

    def catch_up(self):
        """The mailboxes at the standby get everything, and the journal has its round."""
        self.step()
        self.now += 30
        self.mailboxes_at = self.now
        self.step()

    def set_full(self, name, is_full):
        self.servers[name].kept.reserve = FULL * is_full

    def evict(self, name):
        retention.evict(dataclasses.replace(self.settings[name], reserve=FULL))

    def wipe(self, name):
        shutil.rmtree(self.settings[name].folder)
        os.mkdir(self.settings[name].folder)

    def agent(self, name, statuses=dict):
        settings = self.settings[name]
        ours = types.SimpleNamespace(
            state_dir=settings.folder,
            journal_answered=settings.far_answered,
            ports={"replicator": self.port},
            other=NEW,
        )
        return Mail(ours, types.SimpleNamespace(record=None), statuses)

    def statuses(self, answering=STANDBY):
        seats = {"s": {"filled": True, "complete_until": self.mailboxes_at}}
        return {name: {"mail": self.agent(name).report() | {"seats": seats}} for name in answering}

    def promised(self, answering=STANDBY):
        return coverage.mail_until(NEW, OLD, self.statuses(answering))["a1"]

    def missing(self, answering=STANDBY):
        """When the messages were accepted that these nodes could not deliver, going by their disks."""
        paths = (
            pathlib.Path(self.servers[node].kept.path(self.copies.queue, name, kind))
            for node in answering
            for kind in ("copies", "delivered")
            for name in self.servers[node].kept.names(self.copies.queue, kind)
        )
        copied = {path.name for path in paths if path.stat().st_size}
        return [
            message.accepted_at
            for name, message in self.messages.items()
            if name not in copied and not (message.delivered_at and message.delivered_at < self.mailboxes_at)
        ]

    def uncopied(self):
        agent = self.agent("a1", lambda: self.statuses(set(STANDBY) - self.unreachable))
        agent.follow_catch_up()
        return agent.report()["uncopied"]["messages"]


@pytest.fixture(name="certificates", scope="module")
def fixture_certificates(tmp_path_factory):
    """A folder for each node would need a CA; the server takes the first name that it knows, so a1 comes first."""
    folder = tmp_path_factory.mktemp("tls")
    names = ",".join(f"DNS:{member.fqdn}" for member in MEMBERS.values())
    command = f"req -x509 -newkey ed25519 -nodes -subj /CN=test -addext subjectAltName={names} -keyout node.key"
    subprocess.run(["openssl", *command.split(), "-out", "node.crt"], cwd=folder, check=True, capture_output=True)
    shutil.copy(folder / "node.crt", folder / "ca.crt")
    return folder


@pytest.fixture(name="pair")
def fixture_pair(tmp_path, certificates, monkeypatch):
    pair = Pair(tmp_path, certificates, monkeypatch)
    pair.catch_up()
    yield pair
    pair.stop()
    pair.reserved.close()
    for server in pair.servers.values():
        server.shutdown()
        server.server_close()


def test_a_healthy_standby_has_everything_although_its_mailboxes_lag(pair):
    pair.deliver(pair.accept())
    pair.accept()
    pair.step(3600)
    assert (pair.promised(), pair.uncopied(), pair.probe()) == (pair.now, 0, True)


@pytest.mark.parametrize("fault", ["cut line", "full disks"])
def test_mail_without_a_copy_is_not_promised_until_the_mailboxes_have_it(pair, fault):
    for name in STANDBY:
        pair.unreachable.add(name) if fault == "cut line" else pair.set_full(name, True)
    first_at = pair.now + 1
    for _message in range(5):
        pair.deliver(pair.accept())
    pair.step()
    pair.step()
    assert (pair.uncopied(), pair.probe()) == (5, False)
    pair.unreachable.clear()
    pair.step(3 * 3600)
    assert (len(pair.missing()), pair.promised()) == (5, first_at)
    pair.restart()
    pair.step()
    assert (pair.promised(), pair.uncopied()) == (first_at, 5)
    pair.catch_up()
    assert (pair.promised(), pair.uncopied()) == (pair.now, 0)
    pair.unreachable.update(STANDBY)
    assert pair.uncopied() == 0


def test_a_full_standby_is_noticed_without_mail_and_so_is_its_recovery(pair):
    for is_full in (True, False):
        for name in STANDBY:
            pair.set_full(name, is_full)
        pair.step()
        assert pair.probe() != is_full


def test_mailboxes_do_not_stand_in_for_mail_that_still_waits(pair):
    for name in STANDBY:
        pair.set_full(name, True)
    accepted_at = pair.messages[pair.accept()].accepted_at
    pair.catch_up()
    assert (pair.promised(), pair.uncopied()) == (accepted_at, 1)
    pair.set_full("b2", False)
    pair.step()
    assert (pair.promised(), pair.uncopied()) == (pair.now, 0)


def test_a_file_that_the_standby_never_confirmed_is_sent_again(pair):
    pair.unreachable.update(STANDBY)
    name = pair.accept()
    pair.step()
    torn = pathlib.Path(pair.servers["b1"].kept.path(pair.copies.queue, name))
    torn.touch()
    pair.unreachable.clear()
    pair.step()
    assert torn.stat().st_size and pair.promised() == pair.now


@pytest.mark.parametrize("loss", ["silent", "evicted", "expired", "empty disk"])
def test_copies_that_are_gone_do_not_count(pair, loss):
    pair.now += 100
    name = pair.accept()
    pair.deliver(name)
    pair.step()
    if loss == "evicted":
        pair.evict("b1")
    elif loss == "expired":
        pair.now += 20000
        pair.servers["b1"].kept.tidy(60, pair.now)
    elif loss == "empty disk":
        pair.wipe("b1")
    pair.step()
    answering = ["b2"] if loss == "silent" else STANDBY
    assert pair.missing(answering) == [pair.messages[name].accepted_at] == [pair.promised(answering)]


def test_a_deletion_that_cannot_be_recorded_still_frees_space_and_ends_the_promise(pair, monkeypatch):
    pair.deliver(pair.accept())
    pair.step()
    monkeypatch.setattr(os, "utime", mock.Mock(side_effect=OSError(errno.ENOSPC, "full")))
    pair.evict("b1")
    assert pair.missing() == [pair.promised()]


def test_a_holder_that_was_rolled_back_does_not_count_although_it_gets_new_reports(pair):
    folder = pair.settings["b1"].folder
    snapshot = shutil.copytree(folder, f"{folder}.snapshot")
    pair.deliver(pair.accept())
    pair.step()
    shutil.rmtree(folder)
    os.rename(snapshot, folder)
    pair.step()
    assert pair.missing() == [pair.promised()]


def test_an_old_report_does_not_vouch_for_a_holder_that_has_lost_its_disk_since(pair):
    pair.accept()
    pair.step()
    pair.unreachable.add("b2")
    pair.wipe("b1")
    pair.set_full("b1", True)
    pair.catch_up()
    assert pair.missing() == [pair.promised()]


def test_a_full_standby_of_the_previous_release_counts_as_full_until_it_takes_a_copy(pair):
    pair.previous_release.update(STANDBY)
    for is_full in (True, False):
        for name in STANDBY:
            pair.set_full(name, is_full)
        pair.deliver(pair.accept())
        pair.step()
        assert pair.probe() != is_full


def test_the_silence_of_a_node_without_copies_changes_nothing(pair):
    pair.accept()
    pair.step()
    assert pair.promised(["b1"]) == pair.now


def test_mail_that_was_accepted_just_before_a_crash_is_not_promised(pair):
    reported_at = pair.now
    pair.unreachable.update(STANDBY)
    pair.deliver(pair.accept())
    pair.following.departures.collect()
    pair.restart()
    pair.unreachable.clear()
    pair.step()
    assert pair.missing() and pair.promised() == reported_at


def test_a_standby_remembers_after_a_power_cut(pair):
    for name in STANDBY:
        pathlib.Path(pair.settings[name].folder, "far-reports/a1").write_bytes(b"")
    assert pair.promised() == pair.now


def test_without_a_report_nothing_is_promised(pair):
    pair.previous_release.update(STANDBY)
    for name in STANDBY:
        pair.wipe(name)
    pair.accept()
    pair.catch_up()
    assert (pair.promised(), pair.missing(), pair.uncopied(), pair.probe()) == (None, [], 0, True)
    assert coverage.mail_until(NEW, OLD, {"b1": {"mail": {"journal_answered_at": pair.now}}}) == {"a1": None}
    assert coverage.mail_until(NEW, OLD, {}) == {"a1": None}


def test_a_delivery_that_a_failover_at_the_source_has_lost_is_not_promised_during_its_refill(pair):
    pair.unreachable.update(STANDBY)
    name = pair.accept()
    pair.deliver(name)
    requests = pathlib.Path(pair.ours.requests)
    requests.write_text(json.dumps([{"id": "r", "seat": "s", "since": pair.now - 10, "until": pair.now + 10}]))
    pair.unreachable.clear()
    pair.catch_up()
    assert pair.promised() == pair.messages[name].accepted_at
    requests.unlink()
    pair.catch_up()
    assert pair.promised() == pair.now


def test_a_forward_counts_from_the_acceptance_of_its_first_pass(pair):
    first = pair.accept()
    pair.step(600)
    for name in STANDBY:
        pair.set_full(name, True)
    pair.accept(record(b"L", b"smtp:"))
    pair.deliver(first)
    pair.catch_up()
    assert pair.promised() == pair.messages[first].accepted_at


def test_the_queue_of_a_rebuilt_neighbour_is_not_promised_before_its_replay(pair):
    name = pair.accept()
    kept, former, present = pair.copies.kept, "a2." + "0" * 16, "a2." + "1" * 16
    kept.heard(former)
    pathlib.Path(kept.path(former, name)).touch()
    pair.step()
    assert pair.promised() == pair.now
    kept.heard(present)
    os.utime(f"{kept.folder}/copies/{present}/.heard")
    pair.catch_up()
    assert pair.promised() == pair.messages[name].accepted_at
    kept.drop(former, [name])
    pair.catch_up()
    assert pair.promised() == pair.now


def test_a_rebuilt_node_promises_nothing_until_its_neighbours_know_of_it(pair):
    os.unlink(f"{pair.ours.folder}/far-ledger.json")
    pair.unreachable.add("a2")
    for _start in range(2):
        pair.restart()
        pair.catch_up()
        assert pair.promised() is None
    pair.unreachable.clear()
    pair.catch_up()
    assert pair.promised() == pair.now


def test_a_silent_neighbour_does_not_keep_mail_uncopied_that_the_mailboxes_have(pair):
    os.unlink(f"{pair.ours.folder}/far-ledger.json")
    pair.unreachable.update(["a2", *STANDBY])
    pair.ours = dataclasses.replace(pair.ours, uncopied=FULL)
    pair.restart()
    for _message in range(2 * far_ledger.MAX_SPANS):
        pair.deliver(pair.accept())
        pair.step()
    pair.unreachable = {"a2"}
    pair.catch_up()
    assert (pair.missing(), pair.uncopied()) == ([], 0)


@pytest.mark.parametrize("had_copy", [False, True])
def test_mail_that_was_removed_because_a_neighbour_has_replayed_it_is_not_promised(pair, had_copy):
    pair.unreachable.update(() if had_copy else STANDBY)
    name = pair.accept()
    pair.step()
    pathlib.Path(pair.ours.postfix, "incoming", name).unlink()
    pair.messages[name].delivered_at = pair.now
    pair.unreachable.clear()
    pair.step()
    assert pair.missing() == [pair.promised()]
    pair.catch_up()
    assert (pair.promised(), pair.uncopied()) == (pair.now, 0)


def test_mail_that_was_refused_for_lack_of_a_far_copy_is_no_loss(pair):
    pair.ours = dataclasses.replace(pair.ours, far_required=True)
    pair.restart()
    pair.catch_up()
    for name in STANDBY:
        pair.set_full(name, True)
    path = pathlib.Path(pair.ours.postfix, "incoming", "4fBcDf0000z1")
    path.write_bytes(written("s@x.test", [("r@y.test", "")], [b"hi"]))
    assert not pair.copies.accept(path.name)
    pair.step()
    path.unlink()
    pair.step()
    assert (pair.promised(), pair.uncopied()) == (pair.now, 0)


def test_the_far_copy_of_deferred_mail_is_gone_before_the_sender_is_answered(pair):
    def far_copies():
        return [path.name for name in STANDBY for path in pathlib.Path(pair.settings[name].folder).glob("copies/*/4*")]

    pair.catch_up()
    pair.accept()
    accepted = far_copies()
    assert len(accepted) == 1
    pair.unreachable |= {peer.name for peer in pair.ours.peers}
    path = pathlib.Path(pair.ours.postfix, "incoming", "4fBcDf0000z1")
    path.write_bytes(written("s@x.test", [("r@y.test", "")], [b"hi"]))
    assert not pair.copies.accept(path.name)
    assert far_copies() == accepted


def test_a_single_machine_does_not_offer_its_whole_queue_to_a_full_standby_in_each_round(pair, monkeypatch):
    pair.ours = dataclasses.replace(pair.ours, peers=())
    pair.restart()
    for name in STANDBY:
        pair.set_full(name, True)
    for _message in range(5):
        pair.accept()
    monkeypatch.setattr("ha_mail.postfix.journal.following.FAR_CATCH_UP_SECONDS", 0)
    monkeypatch.setattr(pair.copies, "bring", mock.Mock(wraps=pair.copies.bring))
    pair.step()
    assert (pair.copies.bring.call_count, pair.uncopied()) == (1, 5)
    pair.set_full("b2", False)
    pair.step()
    assert (pair.missing(), pair.uncopied()) == ([], 0)


@pytest.mark.parametrize(
    "body",
    [
        [],
        {},
        {"at": "1"},
        {"at": 1, "waiting": {"": [1]}, "left": {}, "refills": []},
        {"at": float("inf"), "waiting": {}, "left": {}, "refills": []},
    ],
)
def test_a_malformed_report_is_refused(pair, body):
    with pytest.raises(Refused, match="400"):
        pair.copies.far_peers[0].ask("POST", f"/report/{pair.copies.queue}", json.dumps(body).encode())
    assert pair.promised(["b1"]) == pair.now


def test_the_loss_report_doubts_current_mailboxes_while_a_mail_server_is_silent(pair):
    def doubts():
        statuses = {name: one | {"directory": {}} for name, one in pair.statuses().items()}
        return [line for line in rules.losses(NEW, OLD, statuses, pair.now) if "only cut off" in line]

    pair.catch_up()
    assert doubts() == []
    # The neighbour of a1 goes on syncing alone.
    pair.now += 90
    pair.mailboxes_at = pair.now
    (doubt,) = doubts()
    assert doubt.startswith("  If a1 was") and doubt.endswith("(90 s ago).")


def test_the_metrics_and_the_text_name_what_is_missing(pair):
    settings = types.SimpleNamespace(own=OLD, other=NEW, is_mailserver=True, max_lag_seconds=60)

    def shown():
        common = {"at": pair.now, "directory": {}, "takeover_blocked": "", "dns": {}, "quorum": None}
        own = {"active": "a", "phase": "active", "epoch": 1, "standby": True, "witness_members_up": None}
        seat = {"filled": True, "complete_until": 5, "current_until": pair.now - 2, "stale": ["x.test/anna"]}
        statuses = {
            "a1": common | own | {"mode": "active", "mail": pair.agent("a1").report()},
            "b1": common | {"mode": "passive", "mail": {"seats": {"s": seat}}},
        }
        summary = status.summarize(settings, statuses["a1"], statuses)
        return {*status.metrics(settings, summary).splitlines(), *status.text(settings, summary, statuses).splitlines()}

    assert {"ha_mail_site_uncopied_messages 0.0", "ha_mail_site_uncopied_oldest_seconds 0.0"} <= shown()
    pair.unreachable.update(STANDBY)
    pair.accept()
    pair.step(400)
    assert {
        "ha_mail_site_uncopied_messages 1.0",
        "ha_mail_site_uncopied_oldest_seconds 400.0",
        "ha_mail_site_stale_mailboxes 1.0",
        "ha_mail_site_mailbox_lag_seconds 2.0",
        "1 messages that a1 accepted are NOT at the other site",
        "x.test/anna cannot be copied to b",
    } <= shown()


def disturb(pair, chance, snapshots):
    node, ledger = chance.choice(STANDBY), pathlib.Path(pair.ours.folder, "far-ledger.json")
    folder = pair.settings[node].folder
    match chance.choice(["line", "line", "full", "full", "restart", "evict", "wipe", "release", "cut", "disk", "disk"]):
        case "line":
            pair.unreachable = set(chance.sample(STANDBY, chance.randint(0, 2)))
        case "full":
            for name in STANDBY:
                pair.set_full(name, chance.random() < 0.6)
        case "restart":
            pair.following.departures.collect()
            ledger.write_bytes(
                chance.choice([b"", ledger.read_bytes(), snapshots.setdefault("a1", ledger.read_bytes())])
            )
            pair.restart()
        case "evict":
            pair.evict(node)
        case "wipe":
            pair.wipe(node)
        case "release":
            pair.previous_release = set(chance.sample(STANDBY, chance.choice([0, 0, 1, 2])))
        case "cut":
            with contextlib.suppress(FileNotFoundError):
                os.truncate(f"{folder}/far-reports/a1", 0)
        case "disk" if node in snapshots:
            shutil.rmtree(folder)
            os.rename(snapshots.pop(node), folder)
        case "disk" if node not in pair.unreachable | pair.previous_release:
            snapshots[node] = shutil.copytree(folder, f"{folder}.snapshot")
            pair.step()


@pytest.mark.parametrize("seed", range(int(os.environ.get("SEEDS", "12"))))
def test_the_promised_time_never_hides_a_missing_message(pair, monkeypatch, seed):
    monkeypatch.setattr(far_ledger, "MAX_SPANS", 3 + seed % 4)
    chance, snapshots, times_missing = random.Random(seed), {}, 0
    for _event in range(120):
        waiting = [name for name, message in pair.messages.items() if not message.delivered_at]
        event = chance.random()
        if event < 0.25:
            pair.accept()
        elif event < 0.45 and waiting:
            pair.deliver(chance.choice(waiting))
        elif event < 0.7:
            pair.step(chance.choice([1, 1, 20, 600]))
        elif event < 0.82:
            pair.now += chance.choice([1, 20])
            pair.mailboxes_at = max(pair.mailboxes_at, pair.now - chance.choice([0, 0, 30]))
        else:
            disturb(pair, chance, snapshots)
        for answering in (STANDBY, ["b1"], ["b2"]):
            missing = pair.missing(answering)
            times_missing += bool(missing)
            assert (pair.promised(answering) or 0) <= min(missing, default=pair.now)
    assert times_missing
    pair.unreachable.clear()
    pair.previous_release.clear()
    for name in STANDBY:
        pair.set_full(name, False)
    pair.step()
    pair.catch_up()
    assert (pair.promised(), pair.missing(), pair.uncopied()) == (pair.now, [], 0)


def test_a_year_of_mail_leaves_a_small_report_that_is_precise_about_the_last_minutes():
    ledger, now = far_ledger.Ledger(None, 10**9), 10**9
    for seconds in [86400] * 365 + [60] * 1440 + [2] * 300:
        now += seconds
        ledger.note_copy("message", now - 1, far_reports.NO_COPY)
        ledger.note_left(["message"], now)
    report = ledger.report(now)
    assert len(json.dumps(report)) < 1000
    assert coverage.uncopied(report, 0)[0] == 365 + 1440 + 300
    for lag_seconds in (60, 3600, 86400):
        assert now - 5 * lag_seconds < coverage.uncopied(report, now - lag_seconds)[1] < now - lag_seconds
