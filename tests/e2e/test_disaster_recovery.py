"""Runs every command of docs/disaster-recovery.md on the lab two-sites, without a witness, in the order of a disaster."""

import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import uuid

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

from tests.torture.lab import Node, in_parallel, wait_until  # noqa: E402

DOCUMENTED = re.findall(r"^ansible-playbook -i (.*)$", (ROOT / "docs/disaster-recovery.md").read_text(), re.MULTILINE)
LAB = os.environ.get("LAB", "two-sites")
SITES = {"site_a": ["mail1", "mail2", "mail3"], "site_b": ["far1"]}
USER = "anna@alpha.test"
executed = set()


def run(command, succeeds=True, tries=1):
    """A command line without "ansible-playbook -i"."""
    site, *arguments = shlex.split(command)
    done = subprocess.run(
        ["lab/enter", "ansible-playbook", *arguments],
        cwd=ROOT,
        env=os.environ | {"LAB_SITE": site},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    output = " ".join((done.stdout + done.stderr).split())
    if done.returncode and tries > 1:
        return run(command, succeeds, tries - 1)
    assert (done.returncode == 0) == succeeds, output[-4000:]
    executed.add(command)
    return output


def status(name):
    try:
        return json.loads(Node(LAB, name).run("/usr/local/lib/ha-mail/site", "status", "--json"))
    except Exception:  # it boots
        return {}


def wait_for_modes(**modes):
    wanted = {name: mode for site, mode in modes.items() for name in SITES[site]}
    wait_until(lambda: {name: status(name).get("mode") for name in wanted} == wanted, 90, f"the modes {modes}")


def wait_for_leader():
    """Of site_a's database. Its etcd then has a quorum too."""
    wait_until(
        lambda: any(status(name).get("directory", {}).get("primary") for name in SITES["site_a"]), 90, "a leader"
    )


def power(site, action):
    in_parallel(Node.start if action == "on" else Node.kill, [Node(LAB, name) for name in SITES[site]])


def link(action):
    subprocess.run([ROOT / "lab/site-link", action], check=True)


def save(name):
    """Store a flagged message through a node, and return its subject."""
    subject = uuid.uuid4().hex
    Node(LAB, name).run("sh", "-c", f"printf 'Subject: {subject}\\n\\ntext\\n' | doveadm save -u {USER}")
    Node(LAB, name).run("doveadm", "flags", "add", "-u", USER, "\\Flagged", "mailbox", "INBOX", "subject", subject)
    return subject


def find(name, subject):
    """In far1's own copy, also while it is passive. The other nodes ask the primary of the active site."""
    doveadm = ["doveadm", *(["-o", "doveadm_port=0"] if name == "far1" else []), "-f", "json"]
    query = ["mailbox", "INBOX", "subject", subject]
    found = json.loads(Node(LAB, name).run(*doveadm, "fetch", "-u", USER, "uid flags", *query) or "[]")
    return [(one["uid"], "\\Flagged" in one["flags"]) for one in found]


def sql(name, statement):
    databases = "host=/run/postgresql user=postgres dbname=mail"
    return Node(LAB, name).run("psql", "-At", databases, "-c", statement).strip()


def test_adding_the_site_again_changes_nothing():
    output = run("site_a mail.ha.add_site")
    assert not re.search(r"changed=[1-9]", output), output[-3000:]
    assert "site_a is ACTIVE, and the other site is its standby" in run("site_a mail.ha.show_sites")


def test_an_unknown_site_is_refused():
    assert "expected site_a or site_b" in run("site_a mail.ha.switch_site -e to=site_c", succeeds=False)


def test_a_planned_switch_keeps_uids_and_flags():
    subject = save("mail1")
    before = find("mail1", subject)
    assert [flagged for _uid, flagged in before] == [True]
    assert "points to" in run("site_a mail.ha.switch_site -e to=site_b")
    wait_for_modes(site_a="passive", site_b="active")
    assert find("far1", subject) == find("mail2", subject) == before
    run("site_a mail.ha.accounts")
    run("site_a mail.ha.check_health", tries=5)
    run("site_a mail.ha.switch_site -e to=site_a")
    wait_for_modes(site_a="active", site_b="passive")
    assert find("mail1", subject) == before


def test_a_disaster_after_a_cut_line_and_the_way_back():
    domain = f"d{uuid.uuid4().hex[:8]}.test"
    link("cut")
    try:
        only_at_a = save("mail1")
        leader = next(name for name in SITES["site_a"] if status(name)["directory"]["primary"])
        sql(leader, f"INSERT INTO mail.domains (name) VALUES ('{domain}')")
        power("site_a", "off")
        assert "Account changes after" in run("site_b mail.ha.switch_site -e to=site_b --check")
        assert "-e confirm=site_a" in run("site_b mail.ha.switch_site -e to=site_b", succeeds=False)
        assert status("far1")["mode"] == "passive"
        run("site_b mail.ha.switch_site -e to=site_b -e confirm=site_a")
        only_at_b = save("far1")
        assert not find("far1", only_at_a)
    finally:
        power("site_a", "on")
        link("restore")
    wait_until(lambda: status("mail1").get("active") == "site_b", 90, "site_a to learn of the switch")
    wait_for_modes(site_a="closed", site_b="active")
    wait_for_leader()
    assert "site_a is not ready" in run("site_b mail.ha.switch_site -e to=site_a", succeeds=False)
    assert f"domain {domain} was added" in run("site_b mail.ha.rejoin_site -e site=site_a")
    run("site_a mail.ha.switch_site -e to=site_a")
    assert [len(find("mail1", subject)) for subject in (only_at_a, only_at_b)] == [1, 1]
    assert sql("mail1", f"SELECT count(*) FROM mail.domains WHERE name = '{domain}'") == "0"


def test_a_lone_site_is_forced_open():
    power("site_b", "off")
    try:
        power("site_a", "off")
        power("site_a", "on")
        wait_for_modes(site_a="closed")
        wait_for_leader()
        assert "may have taken over" in run("site_a mail.ha.switch_site -e to=site_a", succeeds=False)
        run("site_a mail.ha.switch_site -e to=site_a -e force=true -e confirm=site_b")
        subject = save("mail1")
    finally:
        power("site_b", "on")
    wait_for_modes(site_b="passive")
    run("site_a mail.ha.rejoin_site -e site=site_b")
    wait_until(lambda: len(find("far1", subject)) == 1, 30, "far1 has the message")


def test_the_drill_passes():
    run("site_a mail.ha.drill_site")
    wait_for_modes(site_a="active", site_b="passive")


def test_every_documented_command_has_run():
    assert set(DOCUMENTED) <= executed
