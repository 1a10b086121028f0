"""Each site pages when the line is cut, on the lab two-sites with monitoring. Takes about eight minutes."""

import json
import time

from tests.support.lab import LAB
from tests.support.lab.two_sites import link, wait_for_modes
from tests.support.waiting import wait_for
from tests.torture.lab import Node

# The active site first waits for as long as a reboot of the other one may take.
PAGE_SECONDS = {"site_b": 150, "site_a": 450}
MONITORS = {"site_a": "mail3", "site_b": "far1"}


def pages(since):
    """The sites whose OtherSiteDown has reached the receiver, and after how many seconds."""
    alerts = map(json.loads, Node(LAB, "outside").run("cat", "/var/log/alerts.jsonl").splitlines())
    found = {}
    for alert in alerts:
        labels = alert["labels"]
        if alert["received"] > since and (alert["status"], labels["alertname"]) == ("firing", "OtherSiteDown"):
            assert labels["severity"] == "page"
            found.setdefault(labels["site"], round(alert["received"] - since))
    return found


def is_firing(site):
    return bool(json.loads(Node(LAB, MONITORS[site]).run("amtool", "alert", "query", "-o", "json", "OtherSiteDown")))


def test_a_cut_line_pages_at_both_sites():
    wait_for_modes(site_a="active", site_b="passive")
    wait_for(lambda: not any(map(is_firing, MONITORS)), 180, "the end of earlier alerts", interval=0.5)
    since = time.time()
    link("cut")
    try:
        wait_for(lambda: len(pages(since)) == 2, max(PAGE_SECONDS.values()), "a page from each site", interval=0.5)
        seconds = pages(since)
        print(f"seconds until the page: {seconds}")
        assert all(seconds[site] < limit for site, limit in PAGE_SECONDS.items())
        wait_for_modes(site_a="active", site_b="passive")
    finally:
        link("restore")
    wait_for(lambda: not any(map(is_firing, MONITORS)), 180, "the end of both alerts", interval=0.5)
