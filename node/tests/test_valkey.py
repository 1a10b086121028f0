"""The rules that keep Valkey's data, Sentinel's configuration, and the protocol."""

import io
import random
from unittest import mock

import pytest

from ha_mail.spam.valkey import agent, client, sentinel, settings
from ha_mail.spam.valkey.decisions import Action, Server, View, decide, is_candidate, newest

A, B, C, D = "192.0.2.1", "192.0.2.2", "2001:db8::3", "192.0.2.4"
SITE = settings.Settings(A, {A: "a", B: "b", C: "c"}, [A, B, C], {"server": 1, "sentinel": 2}, 'a "b"\n', 3000)
EMPTY, OLD, NEW, PRIMARY = Server(), Server(keys=9, offset=5), Server(keys=7, offset=6), Server(True, keys=1)


@pytest.mark.parametrize(
    ("local", "view", "peer", "waited", "action"),
    [
        (EMPTY, View(A), EMPTY, 0, Action.PROMOTE),
        (EMPTY, View(A), None, 9999, Action.AWAIT_PEERS),
        (OLD, View(A), NEW, 9999, Action.YIELD),
        (NEW, View(A), OLD, 0, Action.PROMOTE),
        (NEW, View(A), PRIMARY, 0, Action.YIELD),
        (OLD, View(A), None, 0, Action.AWAIT_PEERS),
        (OLD, View(A), None, 10, Action.PROMOTE),
        (OLD, View(B), None, 0, Action.FOLLOW),
        (PRIMARY, View(B), PRIMARY, 0, Action.FOLLOW),
        (PRIMARY, View(B), None, 0, Action.KEEP),
        (PRIMARY, View(B, is_failing_over=True), PRIMARY, 0, Action.KEEP),
    ],
)
def test_decisions(local, view, peer, waited, action):
    assert decide(A, local, view, {B: peer}, waited) == action


def test_an_empty_server_can_become_primary_only_if_all_are_known_to_be_empty():
    rng = random.Random(1)
    for _ in range(2000):
        peers = {peer: rng.choice([None, EMPTY, OLD, PRIMARY]) for peer in rng.sample([B, C, D], rng.randrange(4))}
        local = Server(offset=rng.randrange(9), upstream=rng.choice(["", B]))
        is_safe = set(peers.values()) <= {EMPTY}
        assert (decide(A, local, View(A), peers, rng.randrange(99)) == Action.PROMOTE) == is_safe
        assert is_candidate(local, peers) == is_safe


def test_the_latest_election_counts_and_one_sentinel_cannot_declare_a_primary_down():
    assert newest([View(A, 1), View(A, 1), View(B, 2)]) == View(B, 2)
    assert newest([View(B), View(A, is_down=True), View(A)]) == View(A)


def test_a_sentinel_keeps_the_primary_and_forgets_removed_members():
    larger = SITE._replace(servers=SITE.servers | {D: "d"}, sentinels=[A, B, C, D])
    previous = sentinel.render(larger, "sentinel current-epoch 9\n", [View(C, 7)], A)
    text = sentinel.render(SITE, previous, [View(B, 6)], A)
    assert D in previous and D not in text
    for line in (f"monitor ha-mail {C} 1 2", "config-epoch ha-mail 7", "current-epoch 9"):
        assert f"sentinel {line}\n" in text
    for length in range(len(previous)):
        assert f"monitor ha-mail {B} " in sentinel.render(SITE, previous[:length], [View(B, 8)], A)


def test_addresses_are_spelt_as_by_sentinel():
    assert settings.canonical("2001:DB8:0::03") == C


def test_any_bytes_survive_the_protocol_and_any_truncation_is_noticed():
    rng = random.Random(2)
    for _ in range(200):
        command = [bytes(rng.choices(b"\r\n$*-1\0\xff", k=rng.randrange(12))) for _ in range(rng.randrange(4))]
        data = client.encode(command)
        assert client.decode(io.BytesIO(data)) == command
        for length in range(len(data)):
            with pytest.raises(ValueError, match=r"end of data|truncated"):
                client.decode(io.BytesIO(data[:length]))


@pytest.mark.parametrize(("peer", "resets"), [(None, 1), (OLD, 1), (NEW, 0), (PRIMARY, 0)])
def test_the_newest_replica_stays_eligible_if_the_primary_never_returns(monkeypatch, peer, resets):
    cluster = mock.Mock(settings=SITE._replace(ports={"server": 1, "write": 3}))
    cluster.consensus.return_value = View(D, is_down=True)
    cluster.views.return_value = {A: View(D, is_down=True)}
    cluster.peer_states.return_value = {B: peer}
    monkeypatch.setattr(agent, "proxy", mock.Mock())
    monkeypatch.setattr(agent, "read_server", lambda _client: OLD._replace(upstream=D, link_down_seconds=600))
    assert agent.Agent(cluster).step().startswith("waiting")
    assert cluster.local.pipeline.call_count == resets
