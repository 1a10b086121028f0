"""The lab two-sites, as the tests of disaster recovery use it."""

import json
import os
import pathlib
import shlex
import subprocess
import sys
import uuid

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))

from tests.torture.lab import Node, in_parallel, wait_until  # noqa: E402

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


def save(name, user=USER, megabytes=0):
    """Store a flagged message through a node, and return its subject."""
    subject = uuid.uuid4().hex
    text = f"printf 'Subject: {subject}\\n\\ntext\\n'; head -c {megabytes * 1_000_000} /dev/urandom | base64"
    Node(LAB, name).run("sh", "-c", f"({text}) | doveadm save -u {user}")
    Node(LAB, name).run("doveadm", "flags", "add", "-u", user, "\\Flagged", "mailbox", "INBOX", "subject", subject)
    return subject


def find(name, subject):
    """In far1's own copy, also while it is passive. The other nodes ask the primary of the active site."""
    doveadm = ["doveadm", *(["-o", "doveadm_port=0"] if name == "far1" else []), "-f", "json"]
    query = ["mailbox", "INBOX", "subject", subject]
    found = json.loads(Node(LAB, name).run(*doveadm, "fetch", "-u", USER, "uid flags", *query) or "[]")
    return [(one["uid"], "\\Flagged" in one["flags"]) for one in found]


def is_on_far_disk(subject):
    """doveadm would ask the active site."""
    return bool(Node(LAB, "far1").run("grep", "-rlF", "--exclude-dir=.replication", subject, "/srv/mail", check=False))


def sql(name, statement):
    databases = "host=/run/postgresql user=postgres dbname=mail"
    return Node(LAB, name).run("psql", "-At", databases, "-c", statement).strip()
