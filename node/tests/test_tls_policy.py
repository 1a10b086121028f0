"""The TLS policy table with a simulated Internet, and its protocol on a real socket."""

import asyncio
import random
import re
import socket

import pytest

from ha_mail import socketmap
from ha_mail.postfix.tls_policy.cache import Cache
from ha_mail.postfix.tls_policy.model import Answer, DnsError, Policy
from ha_mail.postfix.tls_policy.table import NO_POLICY, Table, domain_of

TXT, MX = ("_mta-sts.a.test", "TXT"), ("a.test", "MX")
TLSA1, TLSA2 = ("_25._tcp.mx1.a.test", "TLSA"), ("_25._tcp.mx2.a.test", "TLSA")
STS, DANE = "OK secure match=.a.test ", "OK dane-only"


def answer(*records, name="", secure=True):
    return Answer(name, list(records), secure)


class World:
    """Stands in for the network and the clock. A record set of None fails."""

    def __init__(self, directory):
        self.directory, self.now, self.fetches = directory, 0, 0
        self.policy = Policy("1", 10000, ["*.a.test"])
        self.dns = {TXT: answer("id=1"), MX: answer("10 MX1.a.test.", "20 mx2.a.test.")}
        self.restart()

    def restart(self, *ignored):
        self.table = Table(Cache(self.directory, self, lambda: self.now), self, ignored)

    async def query(self, name, record_type):
        if name.endswith("slow.test"):
            await asyncio.Event().wait()
        if found := self.dns.get((name, record_type), answer(name=name)):
            return found
        raise DnsError(name)

    async def fetch(self, _domain, known_id):
        self.fetches += 1
        return self.policy if self.policy and self.policy.id != known_id else None

    def lookup(self, after=0):
        self.now += after
        return asyncio.run(self.table.lookup("a.test"))


@pytest.fixture(name="world")
def fixture_world(tmp_path, monkeypatch):
    monkeypatch.setattr("os.fsync", lambda _: None)
    return World(tmp_path)


@pytest.mark.parametrize(
    ("changes", "reply"),
    [
        ({}, STS),
        ({TXT: answer()}, NO_POLICY),
        ({TLSA1: answer("3 1 1 00")}, DANE),
        ({TLSA2: answer("3 1 1 00")}, "OK secure match=mx1.a.test "),
        ({TLSA2: answer("3 1 1 00"), MX: answer("10 mx1.a.test.", "10 mx2.a.test.")}, DANE),
        ({TLSA2: answer("3 1 1 00"), MX: answer("10 mx1.b.test.", "20 mx2.a.test.")}, DANE),
        ({TLSA1: None, TLSA2: answer("2 0 1 00")}, DANE),
        ({TLSA1: answer("1 1 1 00")}, STS),
        ({TLSA1: answer("3 1 1 00", secure=False)}, STS),
        ({TLSA1: answer("3 1 1 00"), MX: answer("10 mx1.a.test.", secure=False)}, STS),
        ({MX: answer(), ("_25._tcp.a.test", "TLSA"): answer("3 1 1 00")}, DANE),
        ({("mx1.a.test", "A"): answer(name="b.test"), ("_25._tcp.b.test", "TLSA"): answer("3 1 1 00")}, DANE),
        ({("mx1.a.test", "A"): answer(name="b.test", secure=False), TLSA1: answer("3 1 1 00")}, DANE),
        ({("mx1.a.test", "A"): answer(name="mx1.a.test", secure=False), TLSA1: None}, STS),
        ({TLSA1: None}, "OK secure match=mx2.a.test "),
        ({TLSA1: None, TLSA2: None}, "TEMP "),
        ({MX: None}, "TEMP "),
    ],
)
def test_dane_takes_precedence(world, changes, reply):
    world.dns |= changes
    assert world.lookup().startswith(reply)


def test_only_domains_have_a_policy():
    for key in ["", "[127.0.0.1]:10110", "[ipv6:::1]", "127.0.0.1", "[a.test]", ".a.test", "../a.test", "a." * 124]:
        assert not domain_of(key)
    assert domain_of("BÜcher.Test.") == "xn--bcher-kva.test"


def test_an_ignored_domain_has_no_policy(world):
    world.restart("a.test")
    assert world.lookup() == NO_POLICY


def test_a_failing_announcement_defers_for_five_minutes(world):
    world.dns[TXT] = None
    assert [world.lookup(after).split()[0] for after in (0, 299, 1)] == ["TEMP", "TEMP", "NOTFOUND"]


def test_a_failed_download_is_repeated_after_a_pause_or_for_a_new_id(world):
    world.policy = None
    assert {world.lookup(after) for after in (0, 299, 1)} == {NO_POLICY}
    assert world.fetches == 2
    world.dns[TXT], world.policy = answer("id=2"), Policy("2", 100, ["*.a.test"])
    assert world.lookup().startswith(STS)


def test_a_new_policy_in_testing_mode_ends_enforcement(world):
    world.lookup()
    world.policy = Policy.from_fields("2", {"mode": "testing", "max_age": 100, "mx": ["mx1.a.test"]})
    assert world.lookup() == NO_POLICY


@pytest.mark.parametrize("seed", range(5))
def test_no_failure_shortens_or_extends_a_policy(world, seed):
    chance = random.Random(seed)
    world.lookup()
    world.policy = None
    for _ in range(40):
        world.dns[TXT] = chance.choice([None, answer(), answer("id=1"), answer("id=2")])
        if chance.random() < 0.3:
            world.restart()
        assert world.lookup(chance.randrange(800)).startswith(STS) == (world.now < 10000)


@pytest.mark.parametrize("max_age", [0, 60, 400, 700, 10000])
def test_a_published_policy_never_lapses(world, max_age):
    chance, world.policy = random.Random(max_age), Policy("1", max_age, ["*.a.test"])
    assert all(world.lookup(chance.randrange(max_age // 3 + 1)).startswith(STS) for _ in range(30))


@pytest.mark.parametrize("text", ["", "[]", '{"policy": {}}'])
def test_a_damaged_file_is_replaced(world, text):
    (world.directory / "a.test.json").write_text(text)
    assert world.lookup().startswith(STS)


def test_only_host_names_of_a_policy_reach_postfix():
    chance, pieces = random.Random(1), ["A.test", "a.test", "*.", "hostname", *". ,:{}=\n\0ü"]
    for _ in range(200):
        patterns = ["".join(chance.choices(pieces, k=chance.randrange(4))) for _ in range(10)]
        policy = Policy.from_fields("1", {"mode": "enforce", "max_age": 1, "mx": ["b.test", *patterns]})
        assert all(re.fullmatch(r"(\*\.)?[a-z]+(\.[a-z]+)+", pattern) for pattern in policy.patterns)


def test_slow_domains_and_bad_requests_hold_up_no_other(world):
    chance, listener = random.Random(1), socket.create_server(("127.0.0.1", 0))

    async def exchange(data):
        reader, writer = await asyncio.open_connection(*listener.getsockname())
        try:
            writer.write(data)
            writer.write_eof()
            return await reader.read()
        finally:
            writer.close()

    async def scenario():
        server = await socketmap.start(listener, world.table.lookup)
        slow = asyncio.create_task(exchange(b"16:policy slow.test,"))
        for data in [b"-1:,", b"99999:", b"1:ab", b"5:a", *(chance.randbytes(20) for _ in range(30))]:
            assert await exchange(data) == b""
        replies = await asyncio.gather(*(exchange(b"13:policy a.test,8:policy \xff,") for _ in range(5)))
        assert replies == [b"12:OK dane-only,9:NOTFOUND ,"] * 5
        assert not slow.done()
        server.close()

    world.dns[TLSA1] = answer("3 1 1 00")
    asyncio.run(asyncio.wait_for(scenario(), 30))
