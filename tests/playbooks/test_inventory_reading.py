"""How an inventory is read: no playbook that reaches hosts begins with one that has errors, and what cannot be read is told by file, line and way out."""

from __future__ import annotations

import os
import re
import shutil
import stat
import sys

import ansible_runner
import pytest

from tests.support import ROOT, commands, forked
from tests.support.sites import CHECK_INVENTORY, PLAYBOOKS, SETTINGS, Site, words

SLIP = "mail_internal_domain: it is not set"


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    made = Site("example", tmp_path)
    made.without_firewalls()
    return made


@pytest.fixture(name="bad")
def fixture_bad(site):
    site.edit("group_vars/all/site.yml", "mail_internal_domain:", "mail_internal_domian:")
    return site


def refused(site, run, sentence=SLIP):
    """It ended before anything was touched, and said why once."""
    assert run.returncode == 2, run.stdout
    assert run.stdout.count(sentence) == 1 and run.stdout.count("no host was touched") == 1, run.stdout
    assert "PLAY [" not in run.stdout and not site.touched.exists()


@pytest.mark.parametrize(
    "arguments",
    [
        ["site.yml", "--limit", "mail-a1"],
        ["site.yml", "--tags", "postfix"],
        ["site.yml", "--skip-tags", "always"],
        ["site.yml", "--start-at-task", "Apply the role"],
        ["accounts.yml"],
        ["drill.yml", "-e", "drill_fault=haproxy-frozen"],
        ["ledger-stop.yml", "-e", "ledger_from=ops-a1"],
        ["check-health.yml", "-e", "check_health_format=json"],
        ["check-inventory.yml", "--limit", "mail-a1"],
    ],
    ids=" ".join,
)
def test_nothing_leaves_out_the_check(bad, arguments):
    refused(bad, bad.play_forked(PLAYBOOKS / arguments[0], *arguments[1:]))


def test_nor_does_mitogen_or_what_the_environment_enables(bad):
    bad.environment |= {
        "ANSIBLE_STRATEGY": "mitogen_untied",
        "ANSIBLE_STRATEGY_PLUGINS": str(ROOT / "lab/strategy_plugins"),
        "ANSIBLE_CALLBACKS_ENABLED": "ansible.posix.timer",
    }
    refused(bad, bad.play(PLAYBOOKS / "accounts.yml"))


def test_nor_a_playbook_of_ones_own_around_ours(bad):
    own = bad.directory / "own.yml"
    own.write_text(f"- import_playbook: {PLAYBOOKS}/accounts.yml\n", encoding="utf-8")
    refused(bad, bad.play_forked(own, "--limit", "db-a1"))


def test_in_awx(bad, tmp_path):
    """It has callbacks and a working directory of its own."""
    (tmp_path / "job").mkdir()
    run = ansible_runner.run(
        private_data_dir=str(tmp_path / "job"),
        project_dir=str(tmp_path),
        playbook=str(PLAYBOOKS / "accounts.yml"),
        inventory=str(bad.inventory),
        limit="db-a1",
        quiet=True,
        envvars={"ANSIBLE_SSH_EXECUTABLE": bad.environment["ANSIBLE_SSH_EXECUTABLE"], "ANSIBLE_NOCOLOR": "1"},
    )
    said = run.stdout.read()
    assert run.rc == 2 and said.count(SLIP) == 1 and not bad.touched.exists(), said


ASK = """
import pathlib, sys
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.playbook import Playbook
from ansible.plugins.loader import init_plugin_loader
from ansible.vars.manager import VariableManager
init_plugin_loader()
sys.path.insert(0, 'playbooks/callback_plugins')
from check_inventory import needs_check
loader = DataLoader()
variables = VariableManager(loader, InventoryManager(loader, sys.argv[2:]))
for path in sorted(pathlib.Path('playbooks').glob(sys.argv[1])):
    if not path.is_symlink() and not needs_check(path.stem, Playbook.load(str(path), variables, loader).get_plays()):
        print(path.name)
"""


def unchecked(pattern, *inventory):
    """Those playbooks that match the pattern and begin without the check."""
    return set(commands.run(sys.executable, "-c", ASK, pattern, *inventory, timeout=300).stdout.split())


def test_what_does_without():
    """What touches no host (check-inventory.yml is the check), the lab's own, and tests in which one host plays a whole site."""
    assert unchecked("*.yml", "inventories/lab/hosts.yml") == {
        "awx.yml",
        "check-inventory.yml",
        "check-limit.yml",
        "lab-down.yml",
        "lab-summary.yml",
        "lab-up.yml",
        "show-firewall-policy.yml",
        "show-objectives.yml",
        "new-site.yml",
    }
    assert "firewalls.yml" in unchecked("firewalls.yml", "inventories/lab/shared.yml", "tests/layouts/pair/hosts.yml")


def test_what_is_given_for_one_run_is_the_playbook_s_to_judge(site):
    """Its own words are no misspelt variables of the site, others are."""
    run = site.check("-e", "drill_firewall_member=fw1", "-e", "drill_ledger=rate=1", "-e", "lab_stages=1")
    assert run.returncode == 0, run.stdout
    run = site.check("-e", "drill_firewall_membre=fw1")
    assert run.returncode == 2 and "drill_firewall_membre: set for every host" in words(run), run.stdout


# ---- which one


def test_the_first_line_says_which_inventory_is_meant(site):
    run = site.check("--limit", "mail-a1", "--tags", "postfix")
    assert run.returncode == 0 and run.stdout.splitlines() == [
        f"Inventory: {site.inventory}",
        "The inventory has no errors; no host was touched.",
    ]


def test_without_a_name_it_is_the_lab_if_there_is_one(site):
    site.environment["LAB"] = name = "of-a-test-that-names-none"

    def start():
        return forked.run("ansible-playbook", "playbooks/check-inventory.yml", env=site.environment, timeout=300)

    run = start()
    assert run.returncode == 2 and run.stdout == (
        "No inventory was named, and there is no lab on this machine, which would be taken then; name yours, as in: "
        "ansible-playbook -i inventories/mysite playbooks/check-inventory.yml\n"
    ), run.stdout + run.stderr
    secrets = ROOT / "inventories/lab/secrets" / name
    secrets.mkdir(parents=True)
    try:
        run = start()
    finally:
        secrets.rmdir()
    assert run.returncode == 0 and run.stderr.startswith(
        "Inventory: inventories/lab/hosts.yml (the lab, for none was named with -i)\n"
    ), run.stderr


# ---- from another directory


def test_as_cron_starts_it(site):
    """Without our ansible.cfg Ansible would read passwords beside the hosts as hosts, and print some."""
    (site.inventory / "secrets").mkdir()
    (site.inventory / "secrets/postgresql_superuser").write_text("hunter2 hunter2\n", encoding="utf-8")
    (site.directory / "tmp").mkdir()
    site.environment["ANSIBLE_CONFIG"] = None
    run = site.play(CHECK_INVENTORY, cwd="/")
    assert run.returncode == 0 and run.stdout.endswith("\nThe inventory has no errors; no host was touched.\n"), (
        run.stdout
    )
    assert run.stdout.count("\n") == 2 and not list((site.directory / "tmp").iterdir())
    own = site.directory / "own.cfg"
    own.write_text("[defaults]\n", encoding="utf-8")
    site.environment["ANSIBLE_CONFIG"] = str(own)
    run = site.play(CHECK_INVENTORY, cwd="/")
    assert (
        run.returncode != 0
        and f"is not heeded: ANSIBLE_CONFIG names {own}. No host was touched; set ANSIBLE_CONFIG={ROOT}/ansible.cfg"
        in run.stdout
    )
    assert "hunter2" not in run.stdout


def test_settings_that_everybody_may_write_are_not_taken(site):
    """Ansible itself would not take them either."""
    copy = site.directory / "checkout"
    shutil.copytree(PLAYBOOKS, copy / "playbooks")
    shutil.copy(ROOT / "ansible.cfg", copy)
    copy.chmod(copy.stat().st_mode | stat.S_IWOTH)
    site.environment["ANSIBLE_CONFIG"] = None
    run = site.play(copy / "playbooks/accounts.yml", cwd="/")
    assert (
        run.returncode != 0 and "everybody may write there, and Ansible trusts no such file by itself" in run.stdout
    ), run.stdout


# ---- what stands in it


def test_what_cannot_be_read_is_named_before_ansible_stumbles(site):
    accounts = site.file("group_vars/all/accounts.yml")
    accounts.write_text("mail_accounts:\n  - address: office@example.org\n    password: @hunter2\n", encoding="utf-8")
    site.file("hosts.yml").write_bytes(site.file("hosts.yml").read_bytes() + "# Büro\n".encode("latin-1"))
    count = len(site.file("hosts.yml").read_bytes().splitlines())
    run = site.play(PLAYBOOKS / "accounts.yml")
    assert run.returncode == 2 and not site.touched.exists()
    assert run.stdout.splitlines() == [
        f"Inventory: {site.inventory}",
        "The inventory has 2 errors; no host was touched.",
        f"1. {site.file('hosts.yml')}:{count}: a letter is saved in another encoding, as Windows-1252 or latin-1, expected UTF-8; save the file as UTF-8.",
        f"2. {accounts}:3: a value begins with @ and has no quotes, expected quotes around it; write it in single quotes.",
    ]


def test_what_is_given_with_i_and_e(site):
    given = site.directory / "given.yml"
    given.write_text("mail_accounts:\n\t- address: office@example.org\n", encoding="utf-8")
    run = site.check(
        "-i",
        f"{site.directory}/mysite",
        "-e",
        f"@{given}",
        "-e",
        '{"mail_service_name": @hunter2}',
        "-e",
        "mail_drills_allowed=true",
    )
    assert run.returncode == 2 and run.stdout.splitlines()[1:] == [
        "The inventory has 3 errors; no host was touched.",
        f"1. -i {site.directory}/mysite: there is no such file or directory, expected an inventory; correct the path.",
        f"2. {given}:2: a tab indents it, expected blanks; replace the tabs at the beginnings of lines by blanks.",
        "3. -e:1: a value begins with @ and has no quotes, expected quotes around it; write it in single quotes.",
    ]


def test_an_encrypted_file_without_its_password(site):
    accounts = site.file("group_vars/all/accounts.yml")
    vault = site.encrypt("group_vars/all/accounts.yml", "opens it")
    assert site.check(*vault).returncode == 0
    refused(
        site,
        site.check(),
        f"'{accounts}' is encrypted with ansible-vault, and no vault password was given; give the one",
    )


def test_a_list_of_people_beside_the_hosts_is_no_list_of_hosts(site):
    people = "anna@example.org;hunter2\nben@example.org;hunter3\n"
    (site.inventory / "users.csv").write_text(people, encoding="utf-8")
    run = site.check()
    assert run.returncode == 0 and "hunter" not in run.stdout, run.stdout
    (site.inventory / "users").write_text(people, encoding="utf-8")
    run = site.check()
    refused(
        site,
        run,
        f"1. {site.inventory}/users: Ansible reads each file beside the hosts as a list of hosts, and this is none,",
    )
    assert "hunter" not in run.stdout


def warnings(run):
    """The warnings of a run that found no errors, without the site's directory."""
    assert run.returncode == 0, run.stdout
    return [re.sub(r"/\S+/inventory/", "", line) for line in run.stdout.splitlines() if line.startswith("[WARNING]")]


def test_what_stands_in_two_places_or_where_nobody_reads_it(site):
    variables = site.inventory / "group_vars"
    sales = "mail_accounts: [{address: sales@example.org}]\nmail_service_name: mail.example.org\n"
    (variables / "all/accounts-sales.yml").write_text(sales, encoding="utf-8")
    (variables / "mailserver.yml").write_text("postfix_message_size_limit: 1000000\n", encoding="utf-8")
    (variables / "all.yml").write_text("mail_drills_allowed: true\n", encoding="utf-8")
    (variables / "all/postfix.yml.txt").write_text("postfix_message_size_limit: 1000000\n", encoding="utf-8")
    (site.inventory / "host_vars").mkdir()
    (site.inventory / "host_vars/mail-a1.yml").write_text("mail_rack: r9\n", encoding="utf-8")
    (site.inventory / "host_vars/mail-a9.yml").write_text("mail_rack: r9\n", encoding="utf-8")
    found = warnings(site.check())
    number = (
        site.file("group_vars/all/accounts.yml").read_text(encoding="utf-8").splitlines().index("mail_accounts:") + 1
    )
    for start in (
        f"mail_accounts: group_vars/all/accounts-sales.yml:1 and group_vars/all/accounts.yml:{number} set it, and only the last one counts,",
        "group_vars/mailserver.yml: it is ignored, because the inventory has no group 'mailserver', expected mailservers;",
        "group_vars/all.yml: it is ignored, because there is group_vars/all too,",
        "group_vars/all/postfix.yml.txt: Ansible does not read it, because of the end of its name,",
        "mail_rack: hosts.yml:",
        "host_vars/mail-a9.yml: it is ignored, because the inventory has no host 'mail-a9', expected ",
    ):
        assert [line for line in found if line.startswith(f"[WARNING]: {start}")], (start, found)
    assert len(found) == 6, found


def test_a_copy_of_the_hosts(site):
    shutil.copy(site.file("hosts.yml"), site.file("hosts_old.yml"))
    shutil.copy(site.file("hosts.yml"), site.file("hosts.yml.old"))
    (line,) = warnings(site.check())
    assert (
        line.startswith("[WARNING]: hosts_old.yml: it describes lb-a1, lb-a2, mail-a1, ")
        and "and so does hosts.yml; Ansible reads both" in line
    )


def test_a_folder_of_variables_with_another_name(site):
    os.rename(site.inventory / "group_vars", site.inventory / "groupvars")
    run = site.check()
    assert (
        run.returncode == 2
        and "/groupvars: Ansible takes what is in this folder for hosts, expected group_vars; rename it to group_vars."
        in run.stdout
    )


def test_a_report_is_not_repeated_by_warnings_of_the_inventory(tmp_path):
    site = Site("lab", tmp_path)
    site.without_firewalls()
    assert "[WARNING]: mail_nameservers: " in site.check().stdout
    assert "[WARNING]: mail_nameservers: " not in site.play_forked(PLAYBOOKS / "check-certificates.yml").stdout


@pytest.mark.parametrize("name", ["small", "example"])
def test_localhost_finds_the_secrets_where_the_hosts_do(name):
    """Plays on localhost read passwords and keys, and it is in no inventory."""
    arguments = ("--playbook-dir", "playbooks", "-m", "debug", "-a", "var=mail_secrets_dir")
    run = forked.run("ansible", "-i", f"inventories/{name}", "localhost", *arguments, env=SETTINGS)
    assert f'"mail_secrets_dir": "{ROOT}/inventories/{name}/secrets"' in run.stdout, run.stdout + run.stderr
