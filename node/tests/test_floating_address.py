"""When the daemon of floating addresses calls the hoster, and which addresses it removes."""

import json

import pytest

SETTINGS = {"machine": "1", "voters": [], "retry_seconds": 10, "poll_seconds": 60}


@pytest.fixture(name="program")
def fixture_program(load, monkeypatch, tmp_path):
    program = load("node/ha_mail/cluster/floating_address.py")
    monkeypatch.setattr(program, "STATE", tmp_path)
    program.hoster = {"holder": "2", "moves": 0, "master": True, "quorum": True}

    def call(settings, name, _address):
        if name == "bring_here":
            program.hoster.update(holder=settings["machine"], moves=program.hoster["moves"] + 1)
        return program.hoster["holder"]

    monkeypatch.setattr(program, "call", call)
    monkeypatch.setattr(program, "is_local", lambda _marker: program.hoster["master"])
    monkeypatch.setattr(program, "has_quorum", lambda _voters: program.hoster["quorum"])
    return program


def run(program, machines, seconds):
    nodes = [program.Floating(SETTINGS | {"machine": machine}, "203.0.113.9", "10.250.0.101") for machine in machines]
    for now in range(seconds):
        for node in nodes:
            node.tick(now)
    return nodes


@pytest.mark.parametrize(("state", "moves"), [({}, 1), ({"master": False}, 0), ({"quorum": False}, 0)])
def test_only_a_master_with_a_quorum_takes_the_address(program, state, moves):
    program.hoster.update(state)
    [node] = run(program, "1", 300)
    assert program.hoster["moves"] == moves
    assert program.status([node]) == int("quorum" in state)


def test_two_masters_with_a_quorum_do_not_keep_moving_it(program):
    nodes = run(program, "12", 3600)
    assert program.hoster["moves"] <= 8
    assert any("taken it back" in node.reported for node in nodes)


def test_only_its_own_addresses_are_removed(program, monkeypatch):
    entries = [
        {"local": "127.0.0.1", "prefixlen": 8},
        {"local": "::1", "prefixlen": 128, "protocol": "kernel_lo"},
        {"local": "203.0.113.9", "prefixlen": 32, "protocol": "0x6d"},
    ]
    calls = []
    monkeypatch.setattr(
        program.commands, "output", lambda *command: calls.append(command) or json.dumps([{"addr_info": entries}])
    )
    program.set_addresses([])
    assert [command[3] for command in calls if "del" in command] == ["203.0.113.9/32"]


@pytest.mark.parametrize(("marker", "expected"), [("127.0.0.1", True), ("127.0.0.77", False), ("203.0.113.9", False)])
def test_a_marker_is_local_only_if_an_interface_has_it(load, marker, expected):
    assert load("node/ha_mail/cluster/floating_address.py").is_local(marker) == expected
