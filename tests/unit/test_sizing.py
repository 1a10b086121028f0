"""The table of sizes in docs/sizing.md is what the roles are configured with."""

import pathlib
import re

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import sizing

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/sizing.md"


def test_the_table_says_what_is_configured():
    text = PAGE.read_text(encoding="utf-8").replace(",", "")
    rows = re.findall(r"^\| (\d+) \| (\d+) \| (\d+) \| ([\d.]+) GB \|", text, re.M)
    assert len(rows) >= 4
    for accounts, mailservers, sessions, memory in rows:
        size = sizing.mailserver_size(int(accounts), int(mailservers))
        assert (size["sessions"], round(size["memory"] / 1000, 1)) == (int(sessions), float(memory)), accounts


def test_a_site_with_one_mailserver_has_a_size_too():
    assert sizing.mailserver_size(10, 1)["sessions"] == 1000


def test_a_survivor_has_room_for_whole_seats():
    assert sizing.mailserver_size(12_000, 3, 12)["sessions"] == 3 * 6000
    assert sizing.mailserver_size(12_000, 6, 12)["sessions"] == 3 * 3000
    assert sizing.mailserver_size(12_000, 1, 12)["sessions"] == 3 * 12_000


def test_with_racks_a_survivor_has_room_for_all_seats_of_a_lost_node():
    assert sizing.mailserver_size(12_000, 3, 12, True)["sessions"] == 3 * 8000
    assert sizing.mailserver_size(12_000, 6, 24, True)["sessions"] == 3 * 4000
