"""Jobs in AWX's form on a lab (LAB) that was built from the command line. Renews the certificates of mail2."""

import sys

import pytest

from tests.support import ROOT, playbooks
from tests.support.lab import LAB
from tests.support.nodes import on

sys.path.append(str(ROOT / "tests/playbooks"))
from awx_project import Project

INVENTORY = ROOT / "inventories/lab"


@pytest.fixture(scope="module", autouse=True)
def fixture_converged():
    """Other parts leave roles to apply, which both the upgrade plan and site.yml would rightly find."""
    playbooks.run("playbooks/site.yml", timeout=None)


@pytest.fixture(name="job", scope="module")
def fixture_job(tmp_path_factory):
    project = Project(ROOT, INVENTORY / "hosts.yml", tmp_path_factory.mktemp("awx"))

    def run(name, options="", **variables):
        # Unlike a site, the lab does not derive this directory from inventory_dir.
        code, output, stats = project.run(
            f"playbooks/{name}.yml", options, mail_secrets_dir=str(INVENTORY / "secrets" / LAB), **variables
        )
        print(output)
        assert code == 0
        return stats | {"output": output}

    return run


def checksums():
    """{name: checksum} of the certificates and keys of mail2."""
    lines = on("mail2", "sh", "-c", "cd /etc/ha-mail/tls && sha256sum *.crt *.key", timeout=90).splitlines()
    return dict(line.split()[::-1] for line in lines)


def test_the_upgrade_plan_drains_no_node(job):
    assert job("upgrade", "--check")["artifact_data"]["upgrade_result"]["left"] == []


def test_site_skips_the_roles_that_a_run_from_the_command_line_has_applied(job):
    stats = job("site", "--diff")
    assert "Roles to apply: none." in stats["output"] and stats["changed"] == {}


def test_site_with_all_roles_changes_nothing(job):
    stats = job("site", "--diff", mail_force_roles=True)
    assert stats["ok"]["mail2"] > 50 and stats["changed"] == {}


def test_the_renewal_job_renews_only_what_is_due(job):
    before = checksums()
    assert job("renew-certificates")["changed"] == {}
    stats = job("renew-certificates", "--limit=mail2", certificates_renew_days=398)
    assert stats["artifact_data"]["renew_certificates_result"] == {"due": ["mail2"]}
    internal = {"node.crt"} if "acme.key" in before else {"node.crt", "service.crt"}
    internal |= {name for name in before if name.startswith(("monitoring", "valkey")) and name.endswith(".crt")}
    assert {name for name, checksum in checksums().items() if checksum != before[name]} == internal
    job("check-certificates")
