"""Role replicator: two copies of every mailbox, with Dovecots that are stand-ins (`Mailserver`) and everything else as on a node."""

import contextlib
import http.client
import http.server
import json
import os
import pathlib
import random
import socket
import socketserver
import threading
import time
import tracemalloc
import unittest.mock

import pytest
from ha_mail import Problem
from ha_mail_replicator import answers, further, mailboxes, moving, seats, status, whole
from ha_mail_replicator.accounts import Accounts
from ha_mail_replicator.dovecot import GREETING, Dovecot, Failure
from ha_mail_replicator.memory import Memory
from ha_mail_replicator.seats import Seat
from ha_mail_replicator.service import Replicator
from ha_mail_replicator.settings import Settings
from ha_mail_replicator.waiting import LONGEST_PAUSE, PAUSE, Waiting

ANNA, BEN = "anna@example.org", "ben@example.org"


class Mailserver:
    """Answers as Dovecot 2.4.1 does (doveadm HTTP API). A mailbox is {folder: [GUID]}; a copy that knows nothing and is not full changes nothing."""

    def __init__(self, path, users=(ANNA, BEN)):
        self.mail = {user: {"INBOX": []} for user in users}
        self.asked, self.twin, self.code, self.path = [], None, 0, str(path)
        self.lock = threading.Lock()
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                [[command, parameters, tag]] = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                text = json.dumps([[*outer.answer(command, parameters), tag]], separators=(",", ":")).encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            def log_message(self, *_arguments):
                pass

        class Greeter(socketserver.StreamRequestHandler):
            def handle(self):
                if self.rfile.readline() == GREETING and not outer.code:
                    self.wfile.write(b"+\n")

        class Server(socketserver.ThreadingUnixStreamServer):
            daemon_threads, request_queue_size = True, 100

        self.servers = [Server(self.path, Handler), Server(self.path.removesuffix("-http") + ("" if self.path.endswith("-http") else "-dsync"), Greeter)]
        for server in self.servers:
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()

    def stop(self):
        """It is gone, with its sockets."""
        for server in self.servers:
            server.socket.close()
            pathlib.Path(server.server_address).unlink()

    def answer(self, command, asked):
        """What doveadm says, as [kind, content]."""
        with self.lock:
            self.asked.append((command, asked))
        user = asked.get("user")
        if self.code or (user and user not in self.mail):
            return "error", {"type": "exitCode", "exitCode": self.code or 67}
        if command == "sync":
            if self.twin.code:
                return "error", {"type": "exitCode", "exitCode": 75}
            if asked["state"] or asked.get("fullSync"):
                here, there = self.mail[user], self.twin.mail[user]
                for folder in here.keys() | there.keys():
                    here[folder] = there[folder] = sorted({*here.get(folder, []), *there.get(folder, [])})
            return "doveadmResponse", [{"state": "known"}]
        if command == "mailboxStatus":
            return "doveadmResponse", [{"mailbox": name, "guid": name, "messages": str(len(mails))} for name, mails in sorted(self.mail[user].items())]
        if command == "fetch":
            return "doveadmResponse", [{"uid": str(number), "guid": guid} for number, guid in enumerate(self.mail[user][asked["query"][1]])]
        return "doveadmResponse", []


@pytest.fixture(name="site")
def fixture_site(tmp_path, monkeypatch):
    """mail1, which serves seat01 and has the second copy of seat02; its peer is mail2."""
    for name, value in {"ASK": 0.05, "LOOK": 0.02, "LATER": 0.05, "TURN": 0.05}.items():
        monkeypatch.setattr(f"ha_mail_replicator.service.{name}", value)
    monkeypatch.setattr(mailboxes, "BETWEEN", 0.01)
    monkeypatch.setattr(seats, "SETTLED", 0)
    for folder in ("vrrp", "copies"):
        (tmp_path / folder).mkdir()
    (tmp_path / "mark").write_text("this disk", encoding="ascii")
    held = {"seat01": ["mail1", "mail2"], "seat02": ["mail2", "mail1"], "seat03": ["mail2", "mail3"]}
    settings = Settings("mail1", held, 0, 2, [], str(tmp_path / "here"), str(tmp_path), str(tmp_path / "vrrp"), str(tmp_path / "copies"),
                        str(tmp_path / "memory"), str(tmp_path / "mark"))
    here, there = Mailserver(tmp_path / "here"), Mailserver(tmp_path / "mail2-http")
    here.twin, there.twin = there, here
    return type("Site", (), {"settings": settings, "here": here, "there": there, "path": tmp_path})


def people(**seats_of):
    """The list of accounts."""
    return Accounts(lambda: {f"{name}@example.org": seat for name, seat in seats_of.items()})


@contextlib.contextmanager
def running(site, **seats_of):
    """The service."""
    replicator = Replicator(site.settings, people(**seats_of), Memory(site.settings.memory))
    replicator.accounts.refresh()
    threads = replicator.loops()
    for thread in threads:
        thread.daemon = True
        thread.start()
    try:
        yield replicator
    finally:
        replicator.ending.set()
        for thread in threads:
            thread.join(5)
        replicator.memory.save()
        replicator.memory.link.close()


def until(true, what):
    """Wait until something is so."""
    for _turn in range(500):
        if true():
            return
        time.sleep(0.01)
    pytest.fail(f"not within 5 s: {what}")


def serve(site, seat, state="MASTER"):
    (site.path / "vrrp" / seat).write_text(f"{state} 254 {time.time()}", encoding="ascii")


def weight(site, seat):
    file = site.path / "copies" / seat
    return int(file.read_text(encoding="ascii")) if file.exists() else None  # not told yet


def test_a_change_is_copied_at_once_and_known_the_next_time(site):
    serve(site, "seat01")
    with running(site, anna="seat01") as replicator:
        until(lambda: replicator.memory.state(ANNA, "mail2"), "compared at the start")
        site.here.asked.clear()
        for mail in ("first", "second"):
            site.here.mail[ANNA]["INBOX"].append(mail)
            replicator.changed(ANNA)
            until(lambda mail=mail: mail in site.there.mail[ANNA]["INBOX"], f"{mail} copied")
            until(lambda: not replicator.peers["mail2"].waiting.changes, "nothing waits")
    syncs = [asked for command, asked in site.here.asked if command == "sync"]
    assert [asked["state"] for asked in syncs] == ["known", "known"] and not any("fullSync" in asked for asked in syncs)
    assert all(asked["lockTimeout"] and asked["destination"] == [f"tcp:{site.path}/mail2"] for asked in syncs)


def test_without_a_state_everything_is_compared(site):
    """Dovecot calls it done and changes nothing where the state is empty, which was the trap."""
    serve(site, "seat01")
    with running(site, anna="seat01") as replicator:
        until(lambda: replicator.seats["seat01"].good, "compared at the start")
        replicator.memory.forget([ANNA])
        site.here.mail[ANNA]["INBOX"].append("mail")
        replicator.changed(ANNA)
        until(lambda: "mail" in site.there.mail[ANNA]["INBOX"], "copied")


def test_while_the_peer_is_away_changes_wait_and_then_go_at_once(site):
    serve(site, "seat01")
    with running(site, anna="seat01", ben="seat01") as replicator:
        until(lambda: replicator.seats["seat01"].good, "compared at the start")
        site.there.stop()
        until(lambda: replicator.peers["mail2"].waiting.away, "noticed")
        for number in range(100):
            site.here.mail[ANNA]["INBOX"].append(f"mail {number}")
            replicator.changed(ANNA)
        site.here.mail[BEN]["INBOX"].append("mail")
        replicator.changed(BEN)
        state = replicator.state()["peers"]["mail2"]
        assert state["waiting"] == 2 and state["there"] is False, "each account waits once"
        back = Mailserver(site.path / "mail2-http")
        back.mail, site.here.twin = site.there.mail, back
        until(lambda: len(back.mail[ANNA]["INBOX"]) == 100 and back.mail[BEN]["INBOX"], "copied when it is back")
        until(lambda: not replicator.peers["mail2"].waiting.changes, "nothing waits")


def test_a_disk_that_never_had_the_mailboxes_takes_no_seat_before_it_is_filled(site):
    serve(site, "seat02", "FAULT")
    site.there.mail[ANNA]["INBOX"] += ["old"]
    site.there.code = 75  # busy
    with running(site, anna="seat02") as replicator:
        until((site.path / "copies/seat02").exists, "a first word")
        time.sleep(0.2)
        assert weight(site, "seat02") == seats.NEW
        site.there.code = 0
        until(lambda: weight(site, "seat02") == seats.SAME, "filled")
        assert site.here.mail[ANNA]["INBOX"] == ["old"] and replicator.seats["seat02"].of == 1
    with running(site, anna="seat02"):
        until(lambda: weight(site, "seat02") == seats.SAME, "and it is known after a restart")
    (site.path / "mark").write_text("another disk", encoding="ascii")
    site.there.code = 75
    with running(site, anna="seat02"):
        time.sleep(0.2)
        assert weight(site, "seat02") == seats.NEW, "but not with another disk"


def test_without_accounts_there_is_nothing_to_fill(site):
    """A site that is just being built."""
    site.there.code = 75
    with running(site):
        until(lambda: [weight(site, seat) for seat in ("seat01", "seat02")] == [seats.SAME] * 2, "both may be served")


def test_who_lost_a_seat_takes_it_back_only_when_he_has_all_that_came_meanwhile(site):
    serve(site, "seat01")
    with running(site, anna="seat01") as replicator:
        until(lambda: replicator.seats["seat01"].good and weight(site, "seat01") == seats.SAME, "served here")
        site.here.code = 75  # its Dovecot is down
        serve(site, "seat01", "BACKUP")
        site.there.mail[ANNA]["INBOX"] += ["meanwhile"]
        until(lambda: weight(site, "seat01") == seats.BEHIND, "it may not come back yet")
        site.here.code = 0
        until(lambda: weight(site, "seat01") == seats.SAME, "it may")
        assert site.here.mail[ANNA]["INBOX"] == ["meanwhile"]


def test_a_copy_that_was_cut_off_for_a_moment_is_compared_again(site):
    """Too short for its peer to be missed."""
    serve(site, "seat02", "BACKUP")
    with running(site, anna="seat02") as replicator:
        until(lambda: replicator.seats["seat02"].good, "compared at the start")
        replicator.alone = lambda: True
        until(lambda: weight(site, "seat02") == seats.BEHIND, "in doubt")
        replicator.alone = lambda: False
        until(lambda: weight(site, "seat02") == seats.SAME, "compared")


def test_copies_that_stay_different_are_named(site):
    site.here.mail[ANNA] = {"INBOX": [], "Lost": ["mail"]}
    answer = site.here.answer
    site.here.answer = lambda command, asked: ("doveadmResponse", [{"state": "known"}]) if command == "sync" else answer(command, asked)
    with running(site, anna="seat02") as replicator:
        until(lambda: bool(replicator.different), "noticed")
        assert replicator.different == {ANNA: ["Lost"]} and weight(site, "seat02") == seats.NEW
        assert f"{ANNA}: the copies differ in Lost" in status.of_node(replicator.state())


@pytest.mark.parametrize(("pause", "doubt", "compared"), [(5, False, [BEN]), (500, False, [ANNA, BEN, BEN]), (5, True, [ANNA, BEN])])
def test_only_what_failed_is_compared_again_while_the_rest_is_fresh(site, monkeypatch, pause, doubt, compared):
    now, asked, failing = [0.0], [], {BEN}

    def make_same(_here, _there, _destination, user):
        asked.append(user)
        now[0] += 10
        if user in failing:
            raise Failure("locked", 75)
        return "known", []

    monkeypatch.setattr(mailboxes, "make_same", make_same)
    monkeypatch.setattr("ha_mail_replicator.service.time", unittest.mock.Mock(monotonic=lambda: now[0], time=lambda: 1.8e9))
    replicator = Replicator(site.settings, people(anna="seat02", ben="seat02"), Memory(site.settings.memory))
    peer, seat = replicator.peers["mail2"], replicator.seats["seat02"]
    peer.ask()
    assert not replicator.compare(peer, "seat02") and (seat.done, seat.of, seat.good) == (1, 2, False)
    assert "last compared" not in status.of_node(replicator.state())
    now[0] += pause
    asked.clear()
    failing.clear()
    if doubt:
        replicator.doubt(seat)
    assert replicator.compare(peer, "seat02") and sorted(asked) == compared
    assert "seat02: a copy, the same; last compared 2027-01-1" in status.of_node(replicator.state())
    assert 'ha_mail_replicator_compared_timestamp_seconds{seat="seat02"} 1800000000.0' in answers.metrics(replicator.state())


def test_a_further_copy_follows_only_who_serves_with_a_good_copy(site):
    """What Dovecot makes of it: tests/e2e/test_further_copies.py."""
    site.settings.further.update(seat01=["mail3"], seat02=["mail3"])
    Mailserver(site.path / "mail3-http")
    replicator = Replicator(site.settings, people(anna="seat01", ben="seat02"), Memory(site.settings.memory))
    replicator.accounts.refresh()
    third = replicator.further["mail3"]
    third.peer.ask()

    def copied(*changed):
        site.here.asked.clear()
        replicator.look()
        for user in changed:
            replicator.changed(user)
        for _turn in range(3):
            third.work(0)
        return [(command, asked["user"]) for command, asked in site.here.asked if "destination" in asked]

    assert copied(ANNA, BEN) == []
    serve(site, "seat01")
    assert copied() == [("backup", ANNA)], "all of a seat that it begins to serve"
    assert copied() == []
    assert copied(ANNA, BEN) == [("backup", ANNA)]
    replicator.changed(ANNA)
    replicator.cut_off = True
    assert copied() == []
    replicator.cut_off = False
    assert copied() == [("backup", ANNA)]
    assert "mail3, further copies: there, 0 mailboxes wait" in status.of_node(replicator.state())
    with pytest.raises(Problem, match="expected a seat of which mail1 has a further copy: it has none"):
        further.give_back(site.settings, replicator.accounts, "seat01")


def test_who_serves_a_seat_has_the_good_copy_unless_it_was_cut_off():
    seat, settled = Seat("seat01", "mail2", filled=True, good=True), seats.SETTLED
    assert not seat.follow(True, 100, 100, cut_off=False) and seat.weight() == seats.SAME, "else it would give the seat back at once"
    assert seat.follow(False, 0, 110, cut_off=False) and seat.weight() == seats.BEHIND
    seat.follow(True, 120, 120, cut_off=False)
    assert seat.weight() == seats.BEHIND, "two may hold it for a moment"
    seat.follow(True, 120, 121 + settled, cut_off=False)
    assert seat.weight() == seats.SAME
    seat.follow(True, 120, 130, cut_off=True)
    seat.follow(True, 120, 130.1, cut_off=False)
    assert seat.weight() == seats.BEHIND, "the others may have another holder"
    # 254 for the preferred holder, 204 for the other one (role keepalived).
    assert 254 + seats.BEHIND < 204 and 204 + seats.BEHIND > 0


def test_a_disk_that_is_not_mounted_is_refused(site):
    (site.path / "mark").unlink()
    with pytest.raises(Problem, match="Is the disk of the mailboxes mounted"):
        Replicator(site.settings, people(), Memory(site.settings.memory))


def test_each_account_is_copied_by_one_at_a_time_and_no_change_is_forgotten():
    """Any order of events, with a clock that the test turns."""
    for seed in range(200):
        choice, now = random.Random(seed), [0.0]
        waiting = Waiting(lambda now=now: now[0])
        missing, copying = set(), {}
        for _step in range(60):
            now[0] += choice.random()
            user = choice.choice("abcd")
            if choice.random() < 0.5:
                waiting.changed(user)
                missing.add(user)
            elif copying and choice.random() < 0.7:
                user = choice.choice(sorted(copying))
                change = copying.pop(user)
                if choice.random() < 0.3:
                    waiting.failed(change)
                    missing.add(user)
                else:
                    waiting.copied(change)
            else:
                change = waiting.take(0)
                if change:
                    assert change.user not in copying
                    copying[change.user] = change
                    missing.discard(change.user)
            assert missing <= set(waiting.changes) and len(waiting.changes) <= 4 and len(waiting.order) <= 4
        for change in copying.values():
            waiting.copied(change)
        now[0] += LONGEST_PAUSE
        while change := waiting.take(0):
            missing.discard(change.user)
            waiting.copied(change)
        assert not missing and not waiting.changes and not waiting.order


def test_how_long_changes_took_is_counted():
    now = [0.0]
    waiting = Waiting(lambda: now[0])
    for seconds in (0.0625, 0.25, 0.25):
        waiting.changed("a")
        change = waiting.take(0)
        now[0] += seconds
        waiting.copied(change)
    assert [waiting.within[bound] for bound in (0.05, 0.1, 0.2, 0.5, 30.0)] == [0, 1, 1, 3, 3]


def test_what_fails_is_tried_less_and_less_often():
    now = [0.0]
    waiting = Waiting(lambda: now[0])
    waiting.changed("anna")
    pauses = []
    for _turn in range(12):
        change = waiting.take(0)
        waiting.failed(change)
        pauses.append(waiting.order[0][0] - now[0])
        now[0] = waiting.order[0][0]
    assert change.full and PAUSE / 2 <= pauses[0] <= PAUSE and LONGEST_PAUSE / 2 <= pauses[-1] <= LONGEST_PAUSE


def test_events_and_questions_over_http(site):
    with running(site, anna="seat01") as replicator:
        heard = []
        replicator.changed = heard.append
        server = answers.server(replicator, 0)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()

        def ask(method, path, body=None):
            link = http.client.HTTPConnection("127.0.0.1", server.server_address[1], timeout=5)
            link.request(method, path, body)
            answer = link.getresponse()
            return answer.status, answer.read().decode()

        assert ask("POST", "/", json.dumps({"event": "push_notification_finished", "fields": {"user": ANNA}}))[0] == 200
        for wrong in ("", "{", "[]", '{"fields": {}}', '{"fields": 1}'):
            assert ask("POST", "/", wrong)[0] == 400
        assert heard == [ANNA]
        assert json.loads(ask("GET", "/")[1])["node"] == "mail1"
        assert 'ha_mail_replicator_peer_waiting{peer="mail2"} 0.0' in ask("GET", "/metrics")[1]
        assert 'ha_mail_replicator_peer_copied_within{peer="mail2",seconds="0.1"} 0.0' in ask("GET", "/metrics")[1]
        assert ask("GET", "/nothing")[0] == 404
        with pytest.raises(Problem, match="Does the service run already"):
            answers.server(replicator, server.server_address[1])
        server.shutdown()


def test_dovecot_that_does_not_answer(tmp_path):
    with pytest.raises(Failure, match="no answer from") as raised:
        Dovecot(str(tmp_path / "nothing")).ask("sync", 1)
    assert raised.value.code == 0


def test_half_an_answer_is_no_answer(site, monkeypatch):
    send = http.server.BaseHTTPRequestHandler.send_header
    monkeypatch.setattr(http.server.BaseHTTPRequestHandler, "send_header", lambda self, name, value: send(self, name, "999" if "Length" in name else value))
    with pytest.raises(Failure, match="more expected"):
        Dovecot(site.settings.dovecot).digest("fetch", 1, user=ANNA, query=["mailbox", "INBOX"])


def test_an_account_that_gets_another_seat_is_copied_to_its_new_peer(site):
    """The list of accounts is older than that for a moment."""
    now = {ANNA: "seat03"}
    replicator = Replicator(site.settings, Accounts(lambda: dict(now)), Memory(site.settings.memory))
    replicator.accounts.refresh()
    now[ANNA] = "seat01"
    replicator.changed(ANNA)
    assert not replicator.peers["mail2"].waiting.changes
    replicator.accounts.at = -100
    replicator.ending.wait = unittest.mock.Mock(side_effect=[False, True])
    replicator.read_accounts()
    assert replicator.peers["mail2"].waiting.changes[ANNA].full


def test_a_mailbox_moves_with_its_seat(site, tmp_path):
    """Fetched by who is to serve it and has it not, from those who have it; and removed there afterwards."""
    moves = [{"address": ANNA, "new_address": ANNA, "mailbox": "example.org/anna", "seat": "seat01"},
             {"address": BEN, "new_address": BEN, "mailbox": "example.org/ben", "seat": "seat02"}]
    accounts = people(anna="seat03", ben="seat01")
    accounts.refresh()
    settings = site.settings
    assert moving.coming(settings, accounts, moves) == [(ANNA, ["mail2", "mail3"])], "ben's is here already"
    assert moving.take(settings, accounts, moves) == [ANNA]
    asked = [(command, asked["destination"][0].rpartition("/")[2], "reverseSync" in asked) for command, asked in site.here.asked]
    assert asked == [("backup", "mail2", True), ("sync", "mail3", False)]
    site.here.code = 75
    with pytest.raises(Problem, match=f"the mailbox of {ANNA} is on mail2 and mail3, and neither gives it"):
        moving.take(settings, accounts, moves)
    for name in ("anna", "ben", "other"):
        (tmp_path / "mail/example.org" / name).mkdir(parents=True)
    gone = [dict(moves[0], seat="seat03"), moves[1], {"address": "x", "new_address": "x", "mailbox": "example.org/other", "seat": None}]
    assert moving.leave(settings, str(tmp_path / "mail"), gone) == ["example.org/anna"]
    assert sorted(path.name for path in (tmp_path / "mail/example.org").iterdir()) == ["ben", "other"]


def test_what_others_hold_goes_when_a_mailserver_has_come(site, tmp_path):
    for name in ("anna", "ben", "carl", "new", "old"):
        (tmp_path / "mail/example.org" / name).mkdir(parents=True)
        (tmp_path / "mail/example.org" / name / "dovecot.index.log").touch()
    os.utime(tmp_path / "mail/example.org/old/dovecot.index.log", (time.time() - 2 * moving.LATELY,) * 2)
    stored = [mailboxes.Place(f"example.org/{name}", f"{name}@example.org", seat)
              for name, seat in {"anna": "seat01", "ben": "seat02", "carl": "seat03", "dora": "seat03", "new": "seat99", "old": "seat03"}.items()]
    third = Mailserver(tmp_path / "mail3-http")
    site.here.mail["carl@example.org"] = {"INBOX": []}
    site.there.mail["carl@example.org"] = third.mail["carl@example.org"] = {"INBOX": []}
    # Stored here when keepalived did not know yet that others have the seat.
    site.here.mail["carl@example.org"]["INBOX"].append("late")
    site.there.code = 75
    with pytest.raises(Problem, match=r"the mailbox of carl@example.org is to go from here, and cannot be compared with that on mail2"):
        moving.tidy(site.settings, str(tmp_path / "mail"), stored)
    site.there.code = 0
    assert moving.tidy(site.settings, str(tmp_path / "mail"), stored) == ["example.org/carl", "example.org/old"]
    assert not [asked for _command, asked in site.here.asked if asked.get("user") == "old@example.org"], "it would bring back what was deleted since"
    assert sorted(path.name for path in (tmp_path / "mail/example.org").iterdir()) == ["anna", "ben", "new"]
    assert site.there.mail["carl@example.org"] == {"INBOX": ["late"]}
    assert third.asked, "both of its holders are asked"


def test_until_keepalived_has_moved_a_seat_its_new_holders_get_what_comes(site):
    """seat03 is on mail2 and mail3 by now, and this node, mail1, still serves it."""
    serve(site, "seat03")
    with running(site, anna="seat03") as replicator:
        site.here.mail[ANNA]["INBOX"].append("new")
        replicator.changed(ANNA)
        until(lambda: site.there.mail[ANNA]["INBOX"] == ["new"], "copied to mail2")
        assert {name for name, peer in replicator.peers.items() if peer.waiting.changes or peer.copied} == {"mail2", "mail3"}


def test_waiting_for_copies_ends_where_nothing_gets_on():
    def state(done, copy="behind", there=True):
        return {"peers": {"mail2": {"there": there, "copied": 0}}, "different": {}, "seats": {"seat01": {"copy": copy, "done": done, "of": 9, "peer": "mail2"}}}

    clock = iter(range(0, 10000, 50)).__next__
    whole.wait(iter([state(1), state(2), state(3), state(4), state(5), state(9, "the same")]).__next__, 120, clock, lambda _seconds: None)
    with pytest.raises(Problem, match=r"mail2 does not answer\. seat01: 4 of 9 mailboxes are compared with mail2\."):
        whole.wait(lambda: state(4, there=False), 120, clock, lambda _seconds: None)
    with pytest.raises(Problem, match="seat01"):
        whole.wait(lambda: state(4), 0, clock, None)


def test_who_reaches_no_other_node_is_alone():
    with socket.create_server(("127.0.0.1", 0)) as here, socket.create_server(("127.0.0.1", 0)) as closed:
        there, gone = here.getsockname(), closed.getsockname()
        closed.close()
        for witnesses, expected in (([gone], True), ([gone, there], False), ([], False)):
            node = unittest.mock.Mock(settings=unittest.mock.Mock(witnesses=witnesses))
            assert Replicator.alone(node) is expected
        node.settings.witnesses[:] = [gone, there]
        assert not Replicator.alone(node) and node.settings.witnesses == [there, gone], "who answers is asked first the next time"


def test_the_first_mail_of_a_new_account_is_copied(site):
    """It comes a moment after the list was read, and no database answers at first."""
    ask = unittest.mock.Mock(side_effect=[{}, Problem("no database answers"), {ANNA: "seat01", BEN: "seat01"}])
    replicator = Replicator(site.settings, Accounts(ask), Memory(site.settings.memory))
    replicator.accounts.refresh()
    for user in (ANNA, "nobody@example.org"):
        replicator.changed(user)
    assert ask.call_count == 1, "changes of others wait behind this one"
    for _turn in range(3):
        replicator.accounts.at -= 5
        replicator.ending.wait = unittest.mock.Mock(side_effect=[False, True])
        replicator.read_accounts()
    assert list(replicator.peers["mail2"].waiting.changes) == [ANNA]


def test_a_doubt_that_comes_during_a_copy_is_kept():
    now = [0.0]
    waiting = Waiting(lambda: now[0])
    waiting.changed(ANNA)
    change = waiting.take(0)
    now[0] = 7
    waiting.changed(ANNA, full=True)
    waiting.changed(ANNA)
    waiting.copied(change)
    change = waiting.take(0)
    assert change.full and change.since == 7


def test_a_clock_that_is_set_back_holds_up_no_takeover(site, monkeypatch):
    replicator = Replicator(site.settings, people(), Memory(site.settings.memory))
    monkeypatch.setattr(seats, "SETTLED", 0.01)
    serve(site, "seat02")
    replicator.look()
    monkeypatch.setattr("ha_mail_replicator.service.time", unittest.mock.Mock(monotonic=time.monotonic, time=lambda: time.time() - 3600))
    time.sleep(0.02)
    replicator.look()
    assert replicator.seats["seat02"].good


def test_with_a_full_disk_no_state_is_trusted(tmp_path):
    memory = Memory(str(tmp_path / "memory"))
    memory.copied(ANNA, "mail2", "old")
    memory.save()
    memory.link.execute("PRAGMA max_page_count = 1")
    memory.forget([ANNA])
    memory.copied(BEN, "mail2", "long" * 10_000)
    assert memory.state(ANNA, "mail2") == "", "SQLite has taken back that it was forgotten"
    memory.link.execute("PRAGMA max_page_count = 1000")
    memory.save()
    memory.copied(BEN, "mail2", "new")
    assert [memory.state(user, "mail2") for user in (ANNA, BEN)] == ["", "new"]


def test_a_seat_of_a_site_with_100000_accounts_is_compared_in_little_memory(site, monkeypatch):
    """What Dovecot needs for it: tests/bench/copies.py."""
    monkeypatch.setattr(mailboxes, "make_same", lambda *_: ("known", []))
    replicator = Replicator(site.settings, people(**{f"u{number}": "seat02" for number in range(10_000)}), Memory(site.settings.memory))
    replicator.peers["mail2"].ask()
    tracemalloc.start()
    try:
        assert replicator.compare(replicator.peers["mail2"], "seat02") and replicator.seats["seat02"].done == 10_000
        assert tracemalloc.get_traced_memory()[1] < 8e6
    finally:
        tracemalloc.stop()
