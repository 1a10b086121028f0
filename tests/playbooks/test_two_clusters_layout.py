"""The two inventories of the lab's layout two-clusters."""

import collections
import json

import pytest

from tests.support import ROOT
from tests.support.sites import PLAYBOOKS, Site

LAYOUT = ROOT / "tests/layouts/two-clusters"
HOSTS = {"site_a": LAYOUT / "hosts.yml", "site_b": LAYOUT / "site_b/hosts.yml"}


@pytest.fixture(name="lab")
def fixture_lab(tmp_path):
    lab = Site("lab", tmp_path)
    lab.inventory /= "shared.yml"
    return lab


@pytest.mark.parametrize("site", HOSTS)
def test_each_inventory_is_valid(lab, site):
    run = lab.check("-i", HOSTS[site])
    assert run.returncode == 0 and "The inventory has no errors" in run.stdout, run.stdout


def record_sets(lab, site):
    path = lab.directory / f"{site}.json"
    variables = {"show_dns_format": "json", "show_dns_file": str(path), "mail_secrets_dir": str(lab.directory / "keys")}
    run = lab.play_forked(PLAYBOOKS / "show-dns.yml", "-i", HOSTS[site], "-e", json.dumps(variables))
    assert run.returncode == 0, run.stdout
    sets = collections.defaultdict(set)
    for record in json.loads(path.read_bytes())["records"]:
        sets[record["name"], record["type"]].add(record["value"])
    return dict(sets)


def test_the_dns_records_of_both_inventories_differ_only_in_their_own_nodes(lab):
    """Both are published, and a second SPF record for one name would fail all mail."""
    first, second = (record_sets(lab, site) for site in HOSTS)
    shared = first.keys() & second.keys()
    assert {key: first[key] for key in shared} == {key: second[key] for key in shared}
    assert all(name.endswith((".nodes.ha.test", ".in-addr.arpa")) for name, _type in first.keys() ^ second.keys())
    assert first["beta.test", "MX"] == {"10 mx-a.ha.test.", "20 mx-b.ha.test."}
    (spf,) = first["mail.ha.test", "TXT"]
    assert spf.count("ip4:") == 4
