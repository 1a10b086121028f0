"""The two inventories of the lab's layout two-sites."""

import json
import pathlib

import pytest

from tests.support import ROOT
from tests.support.sites import Site

LAYOUT = ROOT / "tests/layouts/two-sites"
HOSTS = {"site_a": LAYOUT / "hosts.yml", "site_b": LAYOUT / "site_b/hosts.yml"}
SHARED = ("mail_sites", "mail_witness", "mail_site_dns", "mail_secrets_dir")


@pytest.fixture(name="lab")
def fixture_lab(tmp_path):
    lab = Site("lab", tmp_path)
    lab.inventory /= "shared.yml"
    lab.environment |= {"SITES": "", "WITNESS": ""}
    return lab


def shared_values(lab, site):
    playbook, result = lab.directory / "values.yml", lab.directory / "values.json"
    content = "{{ query('vars', *names) | to_json }}"
    task = {"copy": {"content": content, "dest": str(result)}, "vars": {"names": SHARED}}
    playbook.write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))
    run = lab.play_forked(playbook, "-i", str(HOSTS[site]))
    assert run.returncode == 0, run.stdout
    return dict(zip(SHARED, json.loads(result.read_text()), strict=True))


@pytest.mark.parametrize("witness", ["", "1"])
@pytest.mark.parametrize("site", HOSTS)
def test_each_inventory_is_valid_and_its_check_creates_no_secret(lab, site, witness):
    lab.environment["WITNESS"] = witness
    run = lab.check("-i", str(HOSTS[site]))
    assert run.returncode == 0 and "The inventory has no errors" in run.stdout, run.stdout
    assert not (LAYOUT / "secrets" / lab.environment["LAB"]).exists()


def test_both_inventories_describe_the_same_pair(lab):
    lab.environment["WITNESS"] = "1"
    values = shared_values(lab, "site_a")
    assert values == shared_values(lab, "site_b")
    assert values["mail_witness"]["name"] == "witness1"
    assert {site["name"]: list(map(pathlib.Path, site["inventory"])) for site in values["mail_sites"]} == {
        site: [ROOT / "inventories/lab/shared.yml", hosts] for site, hosts in HOSTS.items()
    }


def test_site_a_can_be_a_single_site(lab):
    lab.environment |= {"SITES": "1", "WITNESS": "1"}
    assert [name for name, value in shared_values(lab, "site_a").items() if value] == ["mail_secrets_dir"]
