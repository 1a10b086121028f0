"""The table of sizes in the README of role dovecot is what the roles are configured with."""

import pathlib
import re

from ansible_collections.mail.ha.plugins.plugin_utils._objectives import sizing

README = pathlib.Path(__file__).resolve().parents[2] / "roles/dovecot/README.md"


def test_the_table_says_what_is_configured():
    rows = re.findall(r"^\| (\d+) \| (\d+) \| (\d+) \| ([\d.]+) GB \|$", README.read_text(encoding="utf-8"), re.M)
    assert len(rows) >= 4
    for accounts, mailservers, sessions, memory in rows:
        size = sizing.mailserver_size(int(accounts), int(mailservers))
        assert (size["sessions"], round(size["memory"] / 1000, 1)) == (int(sessions), float(memory)), accounts


def test_a_site_with_one_mailserver_has_a_size_too():
    assert sizing.mailserver_size(10, 1)["sessions"] == 1000
