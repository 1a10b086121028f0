"""tools/new-site as a user runs it: what it writes passes check-inventory.yml, and a bad answer gets a sentence."""

import os
import pty
import re
import subprocess
import sys

import pytest
import yaml

from tests.support import ROOT, commands, playbooks
from tests.support.new_site import ALERT_URL, ALL_OPTIONS, ANSWERS, HOSTER, THREE, files, new_site
from tests.support.sites import Site


def at_a_terminal(path, lines, *arguments):
    ours, theirs = pty.openpty()
    os.write(ours, "".join(f"{line}\n" for line in lines).encode() + b"\x04")
    try:
        return subprocess.run(
            [sys.executable, ROOT / "tools/new-site", path, *arguments],
            stdin=theirs,
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
    finally:
        os.close(ours)
        os.close(theirs)


def warnings(run):
    """What check-inventory.yml warns of."""
    return re.findall(r"WARNING\]: ([^:]+):", run.stdout)


def store_url(site, screen, **settings):
    """Run the printed command."""
    (command,) = re.findall(r"\(umask .*", screen)
    environment = site.environment | {"PATH": f"{playbooks.PROGRAM.parent}:{os.environ['PATH']}", **settings}
    commands.run("sh", "-ec", command, stdin=f"{ALERT_URL}\n", env=environment, timeout=600)
    assert not any(site.file(name).stat().st_mode & 0o077 for name in ("secrets", "secrets/alert_url"))


def test_what_it_writes_has_no_error(tmp_path):
    site = Site("small", tmp_path)
    site.inventory = tmp_path / "sites/kontor"
    done = new_site(site.inventory)
    assert (
        done.returncode == 0 and "mail.kontor.test with the addresses 10.20.30.111 and 10.20.30.112" in done.stdout
    ), done.stdout
    run = site.check()
    assert run.returncode == 0 and not site.touched.exists(), run.stdout
    assert warnings(run) == ["group backups", "mail_alert_receivers"]
    assert "NOBODY IS PAGED" in done.stdout and "nobody is paged" in run.stdout and "check-alerts" not in done.stdout
    assert os.listdir(site.inventory.parent) == ["kontor"]
    shown = site.ansible_inventory("-i", site.inventory, "--list")
    assert "192.0.2." not in shown and "example.org" not in shown


def test_ten_values_of_the_template_have_to_be_changed(tmp_path):
    assert new_site(tmp_path / "site").returncode == 0
    changed = 0
    for file in (ROOT / "inventories/small").rglob("*.yml"):
        old, new = (
            path.read_text(encoding="utf-8").splitlines()
            for path in (file, tmp_path / "site" / file.relative_to(ROOT / "inventories/small"))
        )
        changed += sum(before != after for before, after in zip(old, new, strict=True))
    assert len(ANSWERS) == 10 and changed <= 11
    assert yaml.safe_load((tmp_path / "site/hosts.yml").read_text(encoding="utf-8"))["all"]["children"]["site_a"][
        "hosts"
    ]["mail3"] == {"mail_address": "10.20.30.23"}


def test_ipv6(tmp_path):
    answers = {
        name: re.sub(r"10\.20\.30\.(\d+)", r"fd00:1::\1", value).replace("/24", "/64")
        for name, value in ANSWERS.items()
    }
    site = Site("small", tmp_path)
    site.inventory = tmp_path / "six"
    assert new_site(site.inventory, **answers | {"network": "fd00:1::/64"}).returncode == 0
    assert site.check().returncode == 0


@pytest.mark.parametrize(
    "answers, sentence",
    [
        ({"domain": "kontor"}, "domain: 'kontor' is no mail domain: it needs at least two labels, as in example.org."),
        ({"network": "10.20.30.0"}, "network: found '10.20.30.0', expected a prefix length of at most 32 after it;"),
        ({"lb2": "10.20.30.12/16"}, "lb2: 10.20.30.12 was given with /16, expected that of 10.20.30.0/24;"),
        ({"free": "none"}, "found free and lb1, expected either"),
        ({"mail1": "10.20.31.21"}, "mail1: 10.20.31.21 is no address of a machine in 10.20.30.0/24."),
        ({"mail1": "10.20.30.255"}, "mail1: 10.20.30.255 is no address of a machine in 10.20.30.0/24."),
        ({"mail2": "10.20.30.21"}, "mail2: 10.20.30.21 is taken already, by mail1."),
        ({"seats": "10.20.30.105"}, "seats: 10.20.30.111 is taken already, by service1."),
        ({"seats": "10.20.30.250"}, "seats: 10.20.30.255 is no address of a machine in 10.20.30.0/24."),
        ({"seats": None}, "found no terminal to ask for seats, expected them as arguments; add seats=... and so on."),
        ({"vip1": "10.20.30.1"}, "found 'vip1', expected only domain, machines, free,"),
    ],
)
def test_a_bad_answer_writes_nothing(tmp_path, answers, sentence):
    done = new_site(tmp_path / "site", **answers)
    assert done.returncode == 2 and f"new-site: {sentence}" in done.stdout, done.stdout
    assert not os.listdir(tmp_path)


@pytest.mark.parametrize(
    "answers, remedy",
    [
        ({"domain": "anna@kontor.test"}, "give only the part after the @"),
        ({"domain": "m\u00fcl\u200bler.de"}, "type it again"),
        ({"machines": "10.20.30.21,10.20.30.22"}, "found 2 addresses, expected three or five"),
        ({"machines": "10.20.30.21,10.20.30.22,10.20.30.21"}, "10.20.30.21 is taken already, by mail1"),
        ({"machines": "10.20.30.21,10.20.30.22,fd00::1"}, "give IPv4 for all machines"),
        ({"machines": "10.20.30.21,10.20.30.22,127.0.0.1"}, "with scope global"),
        ({"machines": "a.kontor.test,b.kontor.test,c.kontor.test"}, "give the address instead of the host name"),
        ({"machines": "10.20.30.11-15", "free": "none"}, "at a hoster, give three machines"),
        ({"free": "10.20.30.101"}, "write it as in 10.20.30.101/24"),
        ({"free": "10.20.31.101/24"}, "or none if they share no LAN"),
        ({"free": "10.20.30.10/24"}, "10.20.30.21 is taken already, by mail1"),
        ({"free": "10.20.30.242/24"}, "10.20.30.255 is no address of a machine"),
        ({"free": "10.20.30.101-114/24"}, "give one address, not a range"),
        ({"backup": "10,20,30,31"}, "write dots between the numbers"),
        ({"backup": "10.20.30.031"}, "remove the leading zeros"),
        ({"backup": "10.20.30.114"}, "10.20.30.114 is taken already, by seats"),
        ({"user": "admin@mail1"}, "give the name alone"),
        ({"encrypt": "maybe"}, "expected yes or no"),
    ],
)
def test_each_mistake_gets_its_own_remedy(tmp_path, answers, remedy):
    done = new_site(tmp_path / "site", THREE, **answers)
    assert done.returncode == 2 and remedy in done.stdout and not os.listdir(tmp_path), done.stdout


@pytest.mark.parametrize(
    "base, typed, meant",
    [
        *((THREE, {"domain": typed}, {}) for typed in ("Kontor.TEST", "kontor.test.", "@kontor.test")),
        (THREE, {"domain": "Mu\u0308ller.de"}, {"domain": "xn--mller-kva.de"}),
        (THREE, {"domain": "fa\u00df.de"}, {"domain": "xn--fa-hia.de"}),
        (THREE, {"machines": "10.20.30.21-23/24", "free": "10.20.30.101"}, {}),
        (THREE, {"free": "10.20.30.101/255.255.255.0"}, {}),
        (ANSWERS, {"network": "10.20.30.1/255.255.255.0", "lb1": "10.20.30.11/24"}, {}),
    ],
)
def test_what_is_unambiguous_is_normalised(tmp_path, base, typed, meant):
    done = new_site(tmp_path / "typed", base, **typed)
    assert done.returncode == 0 and (base | meant)["domain"] in done.stdout, done.stdout
    assert new_site(tmp_path / "meant", base, **meant).returncode == 0
    assert files(tmp_path / "typed") == files(tmp_path / "meant")


@pytest.mark.parametrize(
    "base, backup, variables",
    [
        (THREE, "10.20.30.31", {"mail_address": "10.20.30.31"}),
        # The third machine is near the first choice for the overlay network.
        (HOSTER, "10.3.0.8", {"mail_public_address": "10.3.0.8", "mail_address": "10.251.0.31"}),
    ],
    ids=["lan", "hoster"],
)
def test_three_machines_with_all_options_pass_the_check(tmp_path, base, backup, variables):
    site = Site("small", tmp_path)
    site.inventory = tmp_path / "kontor"
    done = new_site(site.inventory, base | ALL_OPTIONS, backup=backup)
    assert done.returncode == 0 and f"ssh admin@{backup} true" in done.stdout, done.stdout
    assert "site.yml --check -K --ask-vault-pass\n" in done.stdout
    written = files(site.inventory)
    groups = yaml.safe_load(written["hosts.yml"])["all"]["children"]
    assert groups["site_a"]["hosts"]["backup1"] == variables and list(groups["backups"]["hosts"]) == ["backup1"]
    assert list(groups["loadbalancers"]["hosts"]) == ["mail1", "mail2", "mail3"]
    settings = yaml.safe_load(written["group_vars/all/site.yml"])
    assert settings["ansible_user"] == "admin" and settings["ansible_become"] and settings["mail_secrets_encrypted"]
    assert not re.search(r"192\.0\.2\.|198\.51\.|203\.0\.|example\.org|10\.250\.0\.", "".join(written.values()))
    (tmp_path / "vault").write_text("for this test\n")
    store_url(site, done.stdout, ANSIBLE_VAULT_PASSWORD_FILE=tmp_path / "vault")
    assert site.file("secrets/alert_url").read_text().startswith("$ANSIBLE_VAULT;")
    run = site.check("-v", "--vault-password-file", tmp_path / "vault")
    assert run.returncode == 0 and warnings(run) == [] and not site.touched.exists(), run.stdout
    assert "s3cret" not in run.stdout


def test_a_receiver_needs_its_url(tmp_path):
    site = Site("small", tmp_path)
    site.inventory = tmp_path / "my site"
    screen = new_site(site.inventory, THREE, alerts="Slack").stdout
    assert "check-alerts.yml" in screen and "NOBODY" not in screen
    settings = yaml.safe_load(site.file("group_vars/all/site.yml").read_text())
    assert settings["mail_monitoring"] and settings["mail_alert_receivers"][0]["type"] == "slack"
    run = site.check()
    assert run.returncode == 2 and "secrets/alert_url" in run.stdout, run.stdout
    store_url(site, screen)
    run = site.check()
    assert run.returncode == 0 and warnings(run) == ["group backups"], run.stdout


def test_a_url_in_place_of_the_type_is_not_repeated(tmp_path):
    done = new_site(tmp_path / "site", THREE, alerts=ALERT_URL)
    assert done.returncode == 2 and "give only the type" in done.stdout and "s3cret" not in done.stdout


def test_the_six_arguments_of_the_first_release_need_no_more_answers(tmp_path):
    arguments = [f"{name}={value}" for name, value in THREE.items()]
    assert at_a_terminal(tmp_path, [], *arguments, "user=root", "backup=none", "encrypt=no").returncode == 0


def test_five_machines_give_the_site_of_the_ten_arguments(tmp_path):
    done = new_site(tmp_path / "short", THREE, machines="10.20.30.11-12,10.20.30.21-23", free="10.20.30.111/24")
    assert done.returncode == 0 and "-K" not in done.stdout and "vault" not in done.stdout, done.stdout
    arguments = [f"{name}={value}" for name, value in (ANSWERS | {"seats": "10.20.30.113"}).items()]
    assert at_a_terminal(tmp_path / "long", [], *arguments).returncode == 0, "it asked for more"
    assert files(tmp_path / "short") == files(tmp_path / "long")


def test_an_empty_directory_is_used_and_another_one_stays(tmp_path):
    assert new_site(tmp_path).returncode == 0
    assert sorted(os.listdir(tmp_path)) == [".gitignore", "group_vars", "hosts.yml"]
    before = files(tmp_path)
    done = new_site(tmp_path, THREE)
    assert done.returncode == 2 and "is there already" in done.stdout and files(tmp_path) == before


def test_seven_questions_and_another_try_after_a_bad_answer(tmp_path):
    lines = [
        "mail.kontor.test",
        "kontor.test",
        "10.9.9.9 10.9.9.9 10.9.9.8",
        HOSTER["machines"],
        "10.1.0.101/24",
        "none",
        "",
        "",
        "",
        "",
    ]
    done = at_a_terminal(tmp_path / "asked", lines)
    assert done.returncode == 0 and "answer kontor.test, or @mail.kontor.test" in done.stdout, done.stdout
    assert new_site(tmp_path / "given", HOSTER).returncode == 0
    assert files(tmp_path / "asked") == files(tmp_path / "given")
    assert at_a_terminal(tmp_path / "ended", lines[:-1]).returncode == 2 and not (tmp_path / "ended").exists()


def test_a_server_name_as_an_argument_gets_a_note(tmp_path):
    assert "clients will connect to mail.mail.kontor.test." in new_site(tmp_path, domain="mail.kontor.test").stdout
