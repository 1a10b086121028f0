"""Jobs as AWX runs them, for a site inside a checkout and for one with an installed collection."""

from __future__ import annotations

import shutil

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from awx_project import Project

from tests.support import ROOT, commands
from tests.support.sites import Site

SPECS = yaml.safe_load((ROOT / "playbooks/meta/argument_specs.yml").read_text(encoding="utf-8"))["argument_specs"]
PINS = [{"name": "releases/mail-ha.tar.gz", "type": "file"}, {"name": "git+file:///x", "type": "git", "version": "1"}]


def create_project(root, scratch, **options):
    """A site with an encrypted secret, whose password comes from AWX's credential."""
    site = Site("small", scratch)
    (scratch / "password").write_text("opens it", encoding="utf-8")
    site.file("secrets").mkdir()
    site.file("secrets/directory_writer").write_bytes(
        VaultLib().encrypt("from-an-earlier-run", VaultSecret(b"opens it"))
    )
    environment = {
        "ANSIBLE_SSH_EXECUTABLE": site.environment["ANSIBLE_SSH_EXECUTABLE"],
        "ANSIBLE_VAULT_PASSWORD_FILE": str(ROOT / "awx/vault-password"),
        "HA_MAIL_VAULT_PASSWORD_FILE": str(scratch / "password"),
    }
    project = Project(root, site.file("hosts.yml"), scratch, environment, **options)
    project.site = site
    return project


@pytest.fixture(name="checkout", scope="module")
def fixture_checkout(tmp_path_factory):
    return create_project(ROOT, tmp_path_factory.mktemp("checkout"))


@pytest.fixture(name="installed", scope="module")
def fixture_installed(tmp_path_factory):
    image, root = tmp_path_factory.mktemp("image"), tmp_path_factory.mktemp("site")
    install = ("ansible-galaxy", "collection", "install", "--offline", "--no-deps", "--force")
    commands.run(*install, "-p", image, ROOT, cwd=root, timeout=900)
    shutil.copy(ROOT / "plugins/plugin_utils/_new_site/templates/ansible.cfg.in", root / "ansible.cfg")
    (root / "requirements.yml").write_text(yaml.safe_dump({"collections": PINS}), encoding="utf-8")
    project = create_project(root, root, image=image)
    written = project.command("ansible-playbook", "mail.ha.awx", "--tags=files")
    assert written.returncode == 0, written.stdout + written.stderr
    project.collection = image / "ansible_collections/mail/ha"
    return project


@pytest.fixture(name="job", params=["checkout", "installed"])
def fixture_job(request):
    """Run a playbook -> (exit code, what was printed, results for the next job)."""
    project = request.getfixturevalue(request.param)
    directory = project.root / {"checkout": "playbooks", "installed": "awx"}[request.param]

    def run(playbook, **variables):
        code, output, stats = project.run(directory / playbook, **variables)
        return code, output, stats.get("artifact_data")

    run.site, run.environment = project.site, project.environment
    return run


def test_an_installed_site_has_a_playbook_for_each_job(installed):
    for name in SPECS:
        [play] = yaml.safe_load((installed.root / f"awx/{name}.yml").read_text(encoding="utf-8"))
        imported = play["ansible.builtin.import_playbook"].removeprefix("mail.ha.")
        assert imported.isidentifier()
        assert (installed.collection / f"playbooks/{imported}.yml").read_bytes() == (
            ROOT / f"playbooks/{name}.yml"
        ).read_bytes()


def test_the_image_of_an_installed_site_has_its_pinned_release(installed):
    image = yaml.safe_load((installed.root / "awx/execution-environment.yml").read_text(encoding="utf-8"))
    assert image["dependencies"]["galaxy"]["collections"] == [PINS[0] | {"name": "ha-mail/mail-ha.tar.gz"}, PINS[1]]
    assert image["additional_build_files"] == [
        {"src": "vault-password", "dest": "ha-mail"},
        {"src": "../releases/mail-ha.tar.gz", "dest": "ha-mail"},
    ]
    assert (installed.root / "awx/vault-password").is_file()


def test_uncommitted_playbooks_are_refused_before_awx_is_contacted(installed):
    for arguments in (["init"], ["add", "inventory"]):
        assert installed.command("git", *arguments).returncode == 0
    run = installed.command(
        "CONTROLLER_HOST=http://127.0.0.1:0",
        "ansible-playbook",
        "mail.ha.awx",
        "-e",
        "awx_project_url=x awx_image=x awx_ssh_key_file=x awx_vault_password_file=x",
    )
    assert run.returncode == 2 and "git add ansible.cfg awx" in run.stdout, run.stdout + run.stderr
    assert "changed=0" in run.stdout and "Create the organisation" not in run.stdout


def test_the_inventory_check_stops_a_job_that_cannot_decrypt_the_secrets(job, monkeypatch):
    monkeypatch.delitem(job.environment, "HA_MAIL_VAULT_PASSWORD_FILE")
    job.site.touched.unlink(missing_ok=True)
    code, output, _results = job("maintenance.yml", node="mail1", state="enter")
    assert code != 0 and "secrets/directory_writer" in output and not job.site.touched.exists(), output


def test_a_result_for_the_next_job(job):
    code, said, results = job("check-redundancy.yml")
    assert (code, results) == (0, {"check_redundancy_result": {"healthy": True, "problems": 0, "first_problem": ""}}), (
        said
    )
    assert "Every service survives the loss of any one part" in said and "TASK [" not in said
    code, said, results = job("check-redundancy.yml", mail_accepted_single_points=[], **results)
    assert code == 2 and results["check_redundancy_result"]["problems"] > 0, said
    assert results["check_redundancy_result"]["first_problem"] in said


def test_the_result_of_nodes_that_cannot_be_reached(job):
    code, said, results = job("check-health.yml")
    found = results["check_health_result"]
    assert code == 2 and not found["healthy"] and found["can_lose"] == [] and found["problems"] > 0, said
    assert found["strength"] in said and found["first_problem"]


def test_the_result_of_a_drill_that_never_began(job):
    code, said, results = job("drill.yml", drill_fault="haproxy-killed")
    assert code == 2 and "This site does not allow drills" in said, said
    assert (results["drill_result"]["healthy"], results["drill_result"]["lost"]) == (False, None) and results[
        "drill_result"
    ]["first_problem"]


def test_secrets_are_those_of_the_site(job, tmp_path):
    """Beside the inventory that AWX writes there are none, and new ones would be made."""
    playbook = tmp_path / "show.yml"
    playbook.write_text(
        yaml.safe_dump(
            [
                {
                    "name": "Show",
                    "hosts": hosts,
                    "connection": "local",
                    "gather_facts": False,
                    "tasks": [
                        {"name": "Show", "ansible.builtin.set_stats": {"data": {hosts: "{{ mail_secrets_dir }}"}}}
                    ],
                }
                for hosts in ("mail1", "localhost")
            ]
        ),
        encoding="utf-8",
    )
    assert job(playbook)[2] == dict.fromkeys(("mail1", "localhost"), f"{job.site.inventory}/secrets")
