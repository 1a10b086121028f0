"""What the replicator and the queue journal do as members of one of two sites."""

import dataclasses
import json
import types

import pytest

from ha_mail import Problem, site
from ha_mail.postfix.journal import peers
from ha_mail.postfix.journal import settings as journal_settings
from ha_mail.store.replicator import election, far, forcing
from ha_mail.store.replicator import settings as replicator_settings
from ha_mail.store.replicator.election import Inputs, Role, Standing, State


def write_state(path, mode, epoch=2, standby=True, valid_seconds=20):
    state = {"mode": mode, "epoch": epoch, "standby": standby, "valid_until": site.now() + valid_seconds}
    path.write_text(json.dumps(state))
    return str(path)


def steps(state, **changes):
    for tick in range(1, 6):
        inputs = Inputs("b", ("b",), now=tick, wall=1000 + tick, views={}, master_since=1, stored_epoch=state.epoch)
        state = election.step(state, dataclasses.replace(inputs, **changes))
    return state


@pytest.mark.parametrize("standing", [Standing.FOLLOWING, Standing.BARRED])
def test_a_site_that_is_not_active_neither_serves_nor_calls_an_empty_disk_filled(standing):
    assert steps(State()).role is Role.PRIMARY
    assert not steps(State(), standing=standing).filled
    assert steps(steps(State()), standing=standing).role is Role.REPLICA


def test_a_replica_claims_the_address_from_a_node_whose_permission_has_expired():
    copy = State(epoch=(5000, "b"), filled=True)
    for master_since, weight in ((1, election.READY), (0, election.BEHIND)):
        barred = election.View(
            State(epoch=copy.epoch, own=True, filled=True, eligible=False, master_since=master_since)
        )
        inputs = election.Inputs("a", ("b", "a"), now=100, wall=100, views={"b": barred})
        assert election.step(copy, inputs).weight == weight


def test_the_first_election_after_a_promotion_outranks_later_ones_at_the_former_site():
    copy = State(epoch=(5000, "a"), filled=True)
    assert steps(copy, site_epoch=2).epoch > steps(copy, site_epoch=1, wall=2e9).epoch


@pytest.mark.parametrize(
    ("mode", "valid_seconds", "theirs", "linked"),
    [
        ("active", 20, [2, "receives"], True),
        ("closing", 0, [2, "receives"], True),
        ("passive", 0, [2, "sends"], True),
        ("active", -1, [2, "receives"], False),
        ("active", 20, [1, "receives"], False),
        ("active", 20, [2, "sends"], False),
        ("passive", 0, [1, "sends"], False),
        ("promoting", 0, [2, "sends"], False),
        ("closed", 0, [2, "sends"], False),
        ("former", 0, [2, "sends"], False),
    ],
)
def test_mailboxes_flow_only_to_the_passive_site_of_the_same_epoch(tmp_path, mode, valid_seconds, theirs, linked):
    path = write_state(tmp_path / "state", mode, valid_seconds=valid_seconds)
    other = far.FarSite(replicator_settings.Settings("a", {}, 0, 1, [], far=["b"], site_state=path))
    assert other.is_linked({"site": theirs}) == linked


def test_a_restore_does_not_serve_an_empty_seat_that_the_other_site_has():
    far_node = types.SimpleNamespace(states={"s1": State()})
    seats = types.SimpleNamespace(
        settings=replicator_settings.Settings("a", {"s1": ["a"]}, 0, 1, [], far=["b"]),
        table=types.SimpleNamespace(states={"s1": State()}),
        membership=types.SimpleNamespace(
            heard=lambda _now: {}, members={"b": far_node}, lost=types.SimpleNamespace(names=frozenset())
        ),
    )
    assert forcing.serve_empty(seats, None, force=False) == ["s1"]
    far_node.states["s1"] = State(filled=True, complete_until=1000)
    with pytest.raises(Problem, match="b at the other site has a copy of s1"):
        forcing.serve_empty(seats, None, force=True)


def test_only_bulk_transfers_wait_for_the_bandwidth_limit(tmp_path, monkeypatch):
    slept = []
    monkeypatch.setattr(far, "time", types.SimpleNamespace(monotonic=lambda: 100 + sum(slept), sleep=slept.append))
    other = far.FarSite(replicator_settings.Settings("a", {}, 0, 1, [], far_bytes_per_second=1000))
    for operation in ("stage", "apply", "fetch", "stage"):
        other.throttle(operation, 2000)
    assert sum(slept) == pytest.approx(6 - far.BURST_SECONDS)


@pytest.mark.parametrize(
    ("mode", "standby", "required", "neighbours", "accepted"),
    [
        ("active", True, False, 1, True),
        ("active", True, True, 1, False),
        ("active", False, True, 1, True),
        ("active", True, False, 0, True),
        ("passive", True, False, 1, True),
        ("passive", True, False, 0, False),
        ("closed", False, False, 1, False),
    ],
)
def test_whether_mail_is_accepted_without_a_far_copy(tmp_path, *, mode, standby, required, neighbours, accepted):
    path = write_state(tmp_path / "state", mode, standby=standby)
    settings = journal_settings.Settings(
        "a", "", 0, (), (), 0, 900, 0, far_required=required, site_state=path, folder=tmp_path, postfix=tmp_path
    )
    peer = types.SimpleNamespace(known=path, member=types.SimpleNamespace(name="silent"))
    copies = peers.Copies(settings, [peer] * neighbours, dict, [peer])
    copies._copy = lambda *_arguments, **_options: ("neighbour" * neighbours, "")
    assert copies.accept("4dAAAAAA") == accepted
