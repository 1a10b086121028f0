"""Three machines grow to separate load balancers while mail flows, by docs/layouts.md. Needs LAYOUT=three."""

import json

import pytest
import yaml

from tests.support import ROOT, nodes, playbooks
from tests.support.lab import BALANCERS
from tests.support.lab.cluster import is_healthy
from tests.support.lab.hoster import NODES
from tests.support.lab.ledger import assert_available
from tests.support.waiting import wait_for

# Beside the layout's hosts file, so that its group_vars and secrets apply.
GROWN = ROOT / "tests/layouts/three/grown.yml"


def playbook(name, balancers, *arguments, **options):
    inventory = yaml.safe_load(GROWN.with_name("hosts.yml").read_text(encoding="utf-8"))
    groups = inventory["all"]["children"]
    for number, node in enumerate(BALANCERS, 11):
        groups["site_a"]["hosts"][node] = {
            "ansible_host": f"{{{{ lab_management_prefix }}}}.{number}",
            "mail_address": f"{{{{ lab_dmz_prefix }}}}.{number}",
        }
    groups["loadbalancers"]["hosts"] = {node: {} for node in balancers}
    GROWN.write_text(yaml.safe_dump(inventory, sort_keys=False), encoding="utf-8")
    try:
        return playbooks.run(
            f"playbooks/{name}.yml",
            *arguments,
            timeout=2700,
            env={"ANSIBLE_INVENTORY": f"inventories/lab/shared.yml,{GROWN}"},
            **options,
        )
    finally:
        GROWN.unlink()


@pytest.fixture(name="ledger")
def fixture_ledger():
    wait_for(is_healthy, 180, "the cluster is healthy", interval=0.2)
    playbooks.run("playbooks/ledger-start.yml")
    yield
    playbooks.run("playbooks/ledger-stop.yml")
    print(playbooks.run("playbooks/ledger-report.yml").stdout[-2500:])
    report = json.loads((ROOT / ".cache/ledger/ledger/report.json").read_text(encoding="utf-8"))
    assert_available(report)


@pytest.mark.usefixtures("ledger")
def test_growth_to_separate_load_balancers():
    playbook("lab-up", BALANCERS + NODES)
    skipped_step = playbook("site", BALANCERS, "--check", "--limit=mail1", "--tags=haproxy", check=False)
    assert skipped_step.returncode and "is not in the group loadbalancers, but holds" in skipped_step.stdout
    playbook("add-node", BALANCERS + NODES)
    limited = playbook("site", BALANCERS, "--limit=lb1", "--tags=keepalived", check=False)
    assert limited.returncode and "has left the group loadbalancers, but is unreachable or outside" in limited.stdout
    playbook("site", BALANCERS)
    wait_for(
        lambda: playbook("check-health", BALANCERS, check=False).returncode == 0,
        120,
        "the cluster is healthy",
        interval=0.2,
    )
    playbook("check-service", BALANCERS)
    for node in NODES:
        nodes.shell(node, "! systemctl is-active haproxy ha-mail-web && ! grep vip1 /etc/keepalived/keepalived.conf")
