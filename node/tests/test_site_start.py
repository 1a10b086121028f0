"""What the site agent knows when it first decides on its gate."""

from unittest import mock

import pytest
from site_simulation import World

from ha_mail.etcd import EtcdError
from ha_mail.sites import permission, service
from ha_mail.sites.record import Phase, Record
from ha_mail.sites.store import Store

FORCED = Record(7, "a", Phase.ACTIVE)


class GateStarted(Exception):
    pass


@pytest.mark.parametrize(
    ("is_open", "answer", "expected"),
    [(False, mock.Mock(record=FORCED), FORCED), (False, None, None), (True, mock.Mock(record=FORCED), None)],
)
def test_a_closed_node_asks_the_other_site_before_it_may_open(monkeypatch, is_open, answer, expected):
    for name in ("api", "daemon", "signal", "recopy", "http_server"):
        monkeypatch.setattr(service, name, mock.MagicMock())
    agent = object.__new__(service.Service)
    agent.settings, agent._local, agent._local_server = mock.MagicMock(), mock.Mock(), mock.Mock()
    agent.permission = mock.Mock(other_record=None, state=mock.Mock(is_open=lambda: is_open))
    agent._other_store, agent._shared = mock.Mock(try_read=lambda: answer), lambda: None
    agent._repeat = mock.Mock(side_effect=lambda what, *_: what == "the gate" and stop())

    def stop():
        raise GateStarted

    with pytest.raises(GateStarted):
        agent.run()
    assert agent.permission.other_record == expected


def test_a_node_that_reaches_only_the_witness_does_not_open_beside_a_forced_site(tmp_path, monkeypatch):
    world = World(tmp_path, monkeypatch, witness=True)
    world.switch("b")
    world.power("b", False)
    world.switch("a", at="a1", confirmed=True, force=True)
    world.cut("a", "b")
    node = world.nodes["b1"]
    node.boot()

    def witness():
        """The node's own member is asked first, and has not started yet."""
        failures = [EtcdError("connection refused")]

        def request(_path, body):
            if failures:
                raise failures.pop()
            return world.etcd["witness"].transaction(body)

        return Store(mock.Mock(request=request), attempts=3)

    agent = object.__new__(service.Service)
    agent._other_store, agent._shared = node.store("a"), witness
    agent.permission = permission.Permission(node.settings, node.store("b"), witness(), node.kernel, node.statuses)
    agent._ask_other_site_before_opening()
    agent.permission.step()
    assert world.open_sites() == {"a"}
