"""What vrrp-addresses says of this node and takes away, beside an ip(8) that answers as a test wants."""

import json

import pytest

CONFIGURATION = """\
vrrp_instance vip1 {
    virtual_ipaddress {
        192.0.2.101/32
    }
    virtual_ipaddress_excluded {
        2001:db8::101/128
    }
}
vrrp_instance vip2 {
    virtual_ipaddress {
        2001:DB8::102/128
    }
}
"""
ADDRESSES = [
    {
        "ifname": "eth0",
        "addr_info": [
            {"local": "192.0.2.11", "prefixlen": 24},
            {"local": "192.0.2.101", "prefixlen": 32, "protocol": "keepalived"},
            {"local": "2001:db8::101", "prefixlen": 128, "protocol": "18"},
        ],
    },
    {"ifname": "tunl0"},
]


@pytest.fixture(name="program")
def fixture_program(load, monkeypatch, tmp_path):
    """The program, and in `asked` what ip(8) was asked."""
    module = load("node/bin/vrrp-addresses")
    (tmp_path / "keepalived.conf").write_text(CONFIGURATION, encoding="utf-8")
    (tmp_path / "addresses").write_text(json.dumps(ADDRESSES), encoding="utf-8")
    (tmp_path / "ip").write_text(
        f'#!/bin/sh\necho "$*" >>{tmp_path}/asked\n[ "$1" != -json ] || exec cat {tmp_path}/addresses\n[ "$3" != 192.0.2.101/32 ]\n'
    )
    (tmp_path / "ip").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    monkeypatch.setattr(module.keepalived, "CONFIGURATION", str(tmp_path / "keepalived.conf"))
    module.states = {"vip1": ["MASTER", "254", "1795556351.25"], "vip2": ["BACKUP", "204", "1795556351.5"]}
    monkeypatch.setattr(module, "last_transition", module.states.get)
    module.asked = tmp_path / "asked"
    return module


def test_what_is_as_it_should_be(program, capsys):
    assert program.status() == 0
    assert json.loads(capsys.readouterr().out) == [
        {
            "name": "vip1",
            "address": "192.0.2.101",
            "state": "MASTER",
            "priority": 254,
            "since": 1795556351.25,
            "address_present": True,
            "good": True,
        },
        {
            "name": "vip2",
            "address": "2001:db8::102",
            "state": "BACKUP",
            "priority": 204,
            "since": 1795556351.5,
            "address_present": False,
            "good": True,
        },
    ]


@pytest.mark.parametrize(
    "name, state", [("vip1", "BACKUP"), ("vip1", "FAULT"), ("vip2", "MASTER"), ("vip2", "UNKNOWN")]
)
def test_what_is_not(program, capsys, name, state):
    program.states[name][0] = state
    assert program.status() == 1
    assert [entry["name"] for entry in json.loads(capsys.readouterr().out) if not entry["good"]] == [name]


def test_a_copy_that_is_being_filled_keeps_its_seat_away(program, capsys, monkeypatch):
    program.states["vip2"][0] = "FAULT"
    monkeypatch.setattr(program.files, "read_word", {"/run/ha-mail/copies/vip2": "-254"}.get)
    assert program.status() == 0
    program.states["vip1"][0] = "FAULT"
    assert program.status() == 1
    capsys.readouterr()


def test_only_what_keepalived_has_put_there_is_taken_away_and_all_of_it(program):
    assert program.release() == 1  # the first one was gone already
    assert program.asked.read_text().splitlines() == [
        "-json address",
        "address del 192.0.2.101/32 dev eth0",
        "address del 2001:db8::101/128 dev eth0",
    ]
