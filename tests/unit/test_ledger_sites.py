"""The ledger with two sites: gaps while half of the addresses are dead, and the count at the surviving site."""

import asyncio
import importlib.util
import itertools
import socket
import sys
from unittest import mock

import pytest
from ledger_two_sites import ANNA, SITE, A, B, disaster

from ledger import page, plan, sites, summary


def test_a_gap_is_the_time_in_which_no_site_served():
    report = summary.summarise(SITE, disaster(), 0, {ANNA: []}, [{"time": -90, "kind": "step", "text": "Inspect"}])
    assert "Longest time without service at either site: imap 41.0 s" in page.render(report)
    imap, smtp = (report["sites"]["services"][name] for name in ("imap", "smtp"))
    assert 40 <= imap["longest_gap"]["seconds"] <= 40 + imap["resolution"]
    assert imap["outages"] == [imap["longest_gap"]] == [report["probes"]["imap"]["longest_gap"]]
    assert imap["longest_gap_at"][A[0]] > 200
    assert 10 <= smtp["longest_gap"]["seconds"] <= 10 + smtp["resolution"], "greetings were taken for acceptance"
    assert report["sites"]["dns"][-1] == {"time": 143, "addresses": B}


def test_a_single_site_keeps_the_gap_of_its_worst_address():
    report = summary.summarise(SITE | {"two_sites": False}, disaster(), 0, {ANNA: []}, [])
    assert report["probes"]["imap"]["longest_gap"]["seconds"] > 200 and "sites" not in report


@pytest.mark.parametrize("services", [SITE["services"], [["smtp", 25], ["smtp", 26], *[["submission", 465]] * 2]])
def test_the_resolution_is_that_of_the_plan(services):
    site = SITE | {"services": services}
    numbers = [n for n in range(99) if (one := plan.planned(site, n))["p"] == "smtp" and one["vip"] == 0]
    assert sites.resolution(site)["smtp"] == max(b - a for a, b in itertools.pairwise(numbers)) / 2


def test_what_is_awaited():
    assert sites.awaited(SITE, disaster(), B, 200) == []
    assert sites.awaited(SITE, disaster(), A, 200) == [
        *(f"no success of {name}" for name in sites.SERVICES),
        "mail.example.org at 198.51.100.1 in DNS",
    ]
    without_dns = [record for record in disaster() if record["e"] != "dns"]
    assert sites.awaited(SITE, without_dns, B, 200) == ["no answer from the name server"]
    assert sites.awaited(SITE | {"dns": None}, without_dns, B, 200) == []


def test_the_count_gives_the_age_of_the_oldest_missing_message():
    accepted = sites.accepted_before(disaster(), 100)
    assert sites.count(accepted, {ANNA: range(600)}, 100) == {"accepted": 201, "missing": 0, "seconds": 0}
    found = {ANNA: range(194), "ben@example.org": [194]}
    assert sites.count(accepted, found, 100) == {"accepted": 201, "missing": 7, "seconds": 3}


@pytest.fixture(name="clients")
def fixture_clients(monkeypatch):
    """The module without its protocol libraries, which only hosts that probe have."""
    for name in ("aiosmtplib", "aioimaplib"):
        monkeypatch.setitem(sys.modules, name, mock.MagicMock(IMAP4=object))
    spec = importlib.util.find_spec("ledger.clients")
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def test_an_address_that_times_out_is_skipped_until_it_answers(clients):
    # Linux drops connection requests silently while a listener's backlog is full.
    with socket.create_server(("127.0.0.1", 0), backlog=0) as silent, socket.create_connection(silent.getsockname()):
        port = silent.getsockname()[1]
        site = SITE | {"vips": ["127.0.0.1", "127.0.0.2"], "ports": {"imap": port}, "connect_timeout": 1}
        with socket.create_server(("127.0.0.2", port)):
            asyncio.run(clients.find_silent(site))
            assert [clients.choose(site, turn) for turn in range(2)] == ["127.0.0.2"] * 2
            assert clients.choose(site | {"two_sites": False}, 0) == "127.0.0.1"
            silent.accept()[0].close()
            asyncio.run(clients.find_silent(site))
            assert [clients.choose(site, turn) for turn in range(2)] == site["vips"]
