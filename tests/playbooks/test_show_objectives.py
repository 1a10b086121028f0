"""show-objectives.yml as a user runs it: what is true of this site, not of any."""

from __future__ import annotations

import json

import pytest

from tests.support import ROOT
from tests.support.sites import Site


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    return Site("lab", tmp_path)


def failures(site):
    """The failures that the playbook shows, by name and service."""
    run = site.play_forked(ROOT / "playbooks/show-objectives.yml", "-e", "show_objectives_format=json")
    assert run.returncode == 0, run.stdout
    return {(item["fault"], item["service"]): item for item in json.loads(run.stdout)["failures"]}


def test_with_one_balancer_nobody_takes_over(site):
    assert failures(site)["loadbalancer-killed", "smtp"]["verdict"] == "met"
    site.edit("hosts.yml", "hosts: {lb1: {}, lb2: {}}", "hosts: {lb1: {}}")
    found = failures(site)["loadbalancer-killed", "smtp"]
    assert found["worst"] is None and found["verdict"] == "exceeded" and "found 1 in loadbalancers" in found["note"]
    assert not site.touched.exists()
