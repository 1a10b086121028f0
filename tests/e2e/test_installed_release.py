"""An ordinary user without a checkout installs a release, writes a site, builds it, sends mail and is paged.

The tests build on each other. They create and remove the machines of LAYOUT=hoster; KEEP=1 leaves them and the site.
"""

import os
import re
import shutil
import tempfile
from pathlib import Path

import pytest
from ordinary_user import OrdinaryUser
from release_source import build_tarball, commit_working_tree, git

from tests.support import ROOT, commands
from tests.support.lab.hoster import NODES
from tests.support.lab.stock_site import (
    LAB_SECRETS,
    USER,
    answers,
    assert_both_monitors_page,
    create_machines,
    log_in_as_root_without_sudo,
    pages,
    publish_all_records,
    publish_first_records,
    send_in_and_out,
    store_url_command,
    use_lab_internet,
)

INSTALL = ("ansible-galaxy", "collection", "install", "--offline")
INSTALLATION = ".ansible/collections/ansible_collections/mail/ha"


@pytest.fixture(name="user", scope="module")
def fixture_user():
    # Only root may enter pytest's temporary directories.
    directory = Path(tempfile.mkdtemp(prefix="release-", dir="/var/tmp"))
    try:
        yield OrdinaryUser(directory)
    finally:
        if os.environ.get("KEEP"):
            print(f"\nThe user's files are in {directory}")
        else:
            shutil.rmtree(directory)


@pytest.fixture(name="release", scope="module")
def fixture_release(user, tmp_path_factory):
    """A tarball and a bare repository in the user's home."""
    source, bare = tmp_path_factory.mktemp("source"), user.home / "ha-mail.git"
    url = commit_working_tree(source).replace(source.as_uri(), bare.as_uri())
    git(source, "clone", "--quiet", "--bare", ".", bare)
    tarball = shutil.copy(build_tarball(source), user.home)
    shutil.rmtree(source)
    user.own_home()
    return {"git": url, "tarball": tarball}


@pytest.fixture(name="machines", scope="module")
def fixture_machines(user):
    try:
        (user.home / ".ssh").mkdir(mode=0o700)
        (user.home / ".ssh/known_hosts").write_text(create_machines())
        shutil.copy(LAB_SECRETS / "id_ed25519", user.home / ".ssh")
        shutil.copy(LAB_SECRETS / "sudo", user.home)
        user.own_home()
        yield
    finally:
        if not os.environ.get("KEEP"):
            commands.run("lab/down", timeout=900)


def playbook(user, name, *options):
    become = ("--become-password-file", user.home / "sudo")
    return user.run("ansible-playbook", "-i", "inventory", f"mail.ha.{name}", *become, *options)


def carries_mail(user, subject):
    send_in_and_out(subject, (user.site / "inventory/secrets/accounts" / USER).read_text())


def modification_times(directory):
    return {path: path.stat().st_mtime_ns for path in directory.rglob("*") if path.is_file()}


def test_install_the_tarball_without_root_or_checkout(user, release):
    assert int(user.run("id", "-u")) == user.uid
    user.run("test", "!", "-e", ROOT / "galaxy.yml")
    assert user.run("ls", "-A") == ""
    user.run(*INSTALL, release["tarball"])


@pytest.mark.usefixtures("machines")
def test_a_new_site_carries_mail(user):
    installed = modification_times(user.home / INSTALLATION)
    screen = user.run("ansible-playbook", "mail.ha.new_site", *(f"-e{answer}" for answer in answers()))
    use_lab_internet(user.site / "inventory")
    log_in_as_root_without_sudo(user.site / "inventory")
    user.own_home()
    user.run(*store_url_command(screen))
    records_file = user.home / "records.json"
    publish_first_records(lambda *options: playbook(user, "show_dns", *options), records_file)
    assert "mail.ha.accounts" in playbook(user, "site")
    assert USER in playbook(user, "accounts")
    publish_all_records(records_file)
    assert "DNS is right" in playbook(user, "check_dns")
    assert "MAIL WORKS" in playbook(user, "check_service")
    carries_mail(user, "built")
    assert installed and modification_times(user.home / INSTALLATION) == installed, "a reinstall would lose these"


def test_a_reinstall_from_git_keeps_the_state(user, release):
    # A site without firewalls, backups or drills has no state yet, so write a file where the playbooks would.
    (user.home / "report").write_text("kept")
    user.run(
        "env",
        "ANSIBLE_STRATEGY=linear",  # Mitogen cannot serialize the value of --playbook-dir
        "ansible",
        "localhost",
        "--playbook-dir",
        user.home / INSTALLATION / "playbooks",
        "-m",
        "copy",
        "-a",
        "src=~/report dest={{ mail_state_dir }}/",
    )
    marker = user.home / INSTALLATION / "from-the-tarball"
    marker.touch()
    before = modification_times(user.site)
    user.run(*INSTALL, "--force", release["git"])
    assert not marker.exists()
    assert modification_times(user.site) == before and (user.site / "state/report").read_text() == "kept"


@pytest.mark.usefixtures("machines")
def test_the_installation_from_git_changes_nothing(user):
    screen = playbook(user, "site", "-e", "mail_force_roles=true")
    changes = dict(re.findall(r"(?m)^(\S+) +: ok=\d+ +changed=(\d+)", screen))
    changed_tasks = [task for task in screen.split("\n\n") if "\nchanged:" in task]
    assert set(NODES) <= set(changes) and set(changes.values()) == {"0"}, "\n".join(changed_tasks)
    carries_mail(user, "reinstalled")


@pytest.mark.usefixtures("machines")
def test_a_test_page_arrives_and_no_other(user):
    assert_both_monitors_page(lambda: playbook(user, "check_alerts"))
    assert [page for page in pages() if page["alertname"] != "TestPage"] == []
