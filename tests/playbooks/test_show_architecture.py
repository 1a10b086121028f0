"""show-architecture.yml as a user runs it. run_offline asserts that no host is contacted."""

from __future__ import annotations

import html
import json
import re

import pytest

from tests.support.offline_playbooks import run_offline


@pytest.fixture(name="page")
def fixture_page(tmp_path):
    def text_of(inventory, **variables):
        variables |= {"mail_state_dir": str(tmp_path / "state"), "mail_secrets_dir": str(tmp_path / "secrets")}
        result = run_offline(tmp_path, "show-architecture.yml", "-e", json.dumps(variables), inventory=inventory)
        path = tmp_path / "state/architecture.html"
        assert path.exists(), result
        assert not (tmp_path / "secrets").exists()
        source = path.read_text(encoding="utf-8")
        assert not re.search(r"<script|src=|href=|url\(|SECRET", source)
        return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", source)).split())

    return text_of


def test_racks_contacts_and_receivers_without_their_secrets(page):
    text = page(
        "lab",
        mail_monitoring=True,
        mail_contacts=[{"name": "Zoë <script> & Co", "role": "on call", "phone": "+1 555 0100"}],
        mail_alert_receivers=[{"name": "pager", "type": "webhook", "url": "https://pager.test/SECRET"}],
        mail_alert_heartbeat_url="https://heartbeat.test/SECRET",
    )
    assert "Zoë <script> & Co on call +1 555 0100" in text
    assert "pager webhook 0 min" in text
    assert "rack rack1 (fw1, lb1, mail1) up up up up up" in text
    assert ":9090/consoles/status.html" in text


def test_three_machines_without_monitoring(page):
    text = page("three", mail_monitoring=False, mail_objectives={"rto": {"imap": 12}})
    assert "mail.example.org: 192.0.2.101, 192.0.2.102" in text
    assert "site site_a (mail1, mail2, mail3) down down down not set up not set up" in text
    assert "Reading (IMAP) 12 s" in text
    assert "No alerts are sent" in text
    assert "Firewalls" not in text


def test_shared_store(page):
    assert "shared store (glusterfs)" in page("three", mail_store_strategy="shared")


def test_rented_machines(page):
    text = page("hoster")
    assert "cluster 10.250.0.12, public 198.51.100.22" in text
    assert "host mail1 up up up" in text
