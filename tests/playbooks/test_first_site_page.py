"""The commands of docs/first-site.md work as printed, with an installed release.

Playbooks that need nodes get a syntax check with the page's options, and ssh only parses its arguments.
"""

import re

import pytest
from interface import load

from tests.support import ROOT
from tests.support.new_site import ALERT_URL
from tests.support.release import SECRET, User, build_release, write

PAGE = (ROOT / "docs/first-site.md").read_text(encoding="utf-8")
# The page's addresses are not ours, so any playbook that is not known to be local must not run.
WITHOUT_NODES = """
ssh() { command ssh -F /dev/null -G "$@"; }
ansible-playbook() {
    case $1 in
        mail.ha.new_site | mail.ha.check_inventory) command ansible-playbook "$@" ;;
        *) command ansible-playbook --syntax-check "$@" ;;
    esac
}
"""


@pytest.fixture(name="release")
def fixture_release(tmp_path_factory):
    return build_release(tmp_path_factory.mktemp("fork"))


@pytest.fixture(name="user")
def fixture_user(release, tmp_path_factory):
    home = tmp_path_factory.mktemp("home")
    return User(home).install(home, release["git"])


def test_the_commands_of_the_page(release, user, tmp_path):
    def run(directory, block, **environment):
        script = WITHOUT_NODES + block.replace("git+URL,COMMIT", release["git"])
        return user.run(directory, "bash", "-ec", script, **environment)

    create, store_url, review, build, encrypt = re.findall(r"(?m)(?:^    .*\n)+", PAGE)
    site = tmp_path / "mysite"

    run(tmp_path, create)
    (pinned,) = load(site / "requirements.yml")["collections"]
    assert f"{pinned['name']},{pinned['version']}" == release["git"]

    run(site, f"echo {ALERT_URL} | {store_url}")
    assert "The inventory has no errors" in run(site, review)
    tracked = user.run(site, "git", "ls-files")
    assert "inventory/hosts.yml" in tracked and "alert_url" not in tracked

    assert run(site, build).count(f"playbook: {user.collection}/") == build.count("ansible-playbook") > 0

    password, certificate = site / "inventory/secrets/accounts/anna@example.org", site / "inventory/secrets/ca.crt"
    write(password, SECRET)
    write(certificate, b"public")
    write(tmp_path / "vault-password", b"only for this test")
    run(site, encrypt, ANSIBLE_VAULT_PASSWORD_FILE=str(tmp_path / "vault-password"))
    assert password.read_bytes().startswith(b"$ANSIBLE_VAULT;")
    assert certificate.read_bytes() == b"public"
