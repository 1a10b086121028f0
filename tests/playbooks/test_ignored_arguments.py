"""Arguments that Ansible would ignore end the run before its first play. tests/unit/test_command_line.py has more."""

import shlex

import pytest
from awx_project import Project

from tests.support import ROOT
from tests.support.sites import InstalledSite, Site


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    site = InstalledSite(tmp_path_factory.mktemp("installed"))
    site.without_firewalls()
    site.file("group_vars/all/own.yml").write_text("window: large\ngreeting: \"{{ site | default('') }}\"\n")
    files = {
        "options.yml": "stop-after: 1\n",
        "hosts.txt": "mail-a1\nmial-a2\n",
        "own.yml": "- {hosts: mailservers, tasks: [ping: {}]}\n",
        "job.yml": "- import_playbook: mail.ha.upgrade\n",
    }
    for name, text in files.items():
        (site.directory / name).write_text(text)
    return site


@pytest.mark.parametrize(
    "command, message",
    [
        ("mail.ha.upgrade -e node=mail-a2", "expected -e only="),
        ("""mail.ha.upgrade_node -e '{"Reboot": "never"}'""", "expected -e reboot="),
        ("mail.ha.check_health mail.ha.upgrade -e @options.yml", "expected -e stop_after="),
        ("own.yml job.yml -e only=", "only: found an empty value"),
        ("mail.ha.upgrade -e 'only=mail-a1, mail-a2'", 'a word without "="'),
        ("mail.ha.renew_certificates --limit @hosts.txt", "such as mail-a2"),
        ("mail.ha.renew_certificates --limit 'all:!mial-a2'", "such as mail-a2"),
        ("mail.ha.renew_certificates --limit ''", "Found an empty --limit"),
        ("mail.ha.show_objectives --limit mailservers", "would skip the plays on lb-a1"),
        ("mail.ha.check_inventory mail.ha.site --tags postfx", "expected postfix"),
        ("mail.ha.switchover_firewalls", 'Found no host for "firewalls"'),
    ],
)
def test_an_installed_collection_refuses(site, command, message):
    assert message in site.refusal(site.play_forked(*shlex.split(command)))


@pytest.mark.parametrize("name", ["upgrade-node", "upgrade_node"])
def test_both_paths_refuse(tmp_path, name):
    site = Site("small", tmp_path)
    run = site.play(ROOT / f"playbooks/{name}.yml", "-e", "only=mail2")
    assert run.returncode == 2 and "expected -e node=" in run.stdout and not site.touched.exists(), run.stdout


def test_a_missing_or_empty_inventory_is_refused(site):
    assert "there is no such file" in site.refusal(site.play_forked("mail.ha.show_objectives", source="../none.yml"))
    (site.directory / "none.yml").write_text("all: {hosts: {}}\n")
    assert "Found no hosts in the inventory" in site.refusal(
        site.play_forked("mail.ha.show_objectives", source="../none.yml")
    )


def test_a_start_that_matches_no_task_fails(site):
    run = site.harmless(site.play_forked("mail.ha.show_objectives", "--start-at-task=No such task"))
    assert run.returncode == 2 and "Found no task to run" in run.stdout, run.stdout


def test_variables_that_the_inventory_defines_or_reads_pass(site):
    run = site.harmless(
        site.play_forked("mail.ha.show_objectives", "-e", "window=small site=berlin ticket=7", "--limit=lb*:!witnesses")
    )
    assert run.returncode == 0 and "imap" in run.stdout, run.stdout


def test_the_limit_holds_after_the_inventory_check(site):
    play = "- {hosts: all, gather_facts: false, tasks: [assert: {that: inventory_hostname == 'mail-a1'}]}\n"
    (site.directory / "limited.yml").write_text(play)
    run = site.harmless(site.play_forked("mail.ha.check_inventory", "limited.yml", "--limit=mail-a1"))
    assert run.returncode == 0 and "mail-a1" in run.stdout, run.stdout


def test_a_child_accepts_the_options_of_its_parent(site):
    task = f"mail.ha.run_playbook: {{playbooks: [{site.collection}/playbooks/show-objectives.yml]}}"
    (site.directory / "parent.yml").write_text(f"- {{hosts: localhost, gather_facts: false, tasks: [{task}]}}\n")
    run = site.harmless(site.play_forked("parent.yml", "-e", "node=mail-a1"))
    assert run.returncode == 0 and "imap" in run.stdout, run.stdout


def test_an_awx_job_refuses_only_the_mistake(site, tmp_path):
    environment = {"ANSIBLE_SSH_EXECUTABLE": site.environment["ANSIBLE_SSH_EXECUTABLE"]}
    project = Project(site.directory, site.file("hosts.yml"), tmp_path, environment, site.collection.parents[2])
    code, output, _stats = project.run("job.yml", stop_afer=1, only="")
    assert code == 2 and "expected -e stop_after=" in output and not site.touched.exists(), output
    assert output.count("expected") == 1, output
