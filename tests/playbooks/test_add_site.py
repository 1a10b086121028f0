"""add-site.yml compares the two inventories before it touches a host."""

from pathlib import Path

import yaml

from tests.playbooks.test_two_sites import SITES, make
from tests.support.sites import PLAYBOOKS, Site, words


def add_site(directory: Path, **far_groups: dict[str, object]) -> tuple[Site, str]:
    """Run it at site_b, which has no firewall pair to connect to. The arguments are variables of site_a's groups."""
    sites = {name: make(name, directory / name, directory / "secrets") for name in ("site_a", "site_b")}
    entries = [entry | {"inventory": str(sites[str(entry["name"])].inventory)} for entry in SITES]
    for site in sites.values():
        shared = {"mail_sites": entries, "mail_state_dir": str(directory / "state")}
        site.file("group_vars/all/x_shared.yml").write_text(yaml.safe_dump(shared), encoding="utf-8")
    for group, variables in far_groups.items():
        path = sites["site_a"].file(f"group_vars/{group}/y_own.yml")
        path.parent.mkdir(exist_ok=True)
        path.write_text(yaml.safe_dump(variables), encoding="utf-8")
    run = sites["site_b"].play(PLAYBOOKS / "add-site.yml")
    assert run.returncode != 0, run.stdout
    return sites["site_b"], words(run)


def test_other_keys_for_internet_mail_are_refused(tmp_path: Path) -> None:
    keys: dict[str, object] = {"mail_dkim_selectors": ["dkim3", "dkim4"], "mail_acme_key_number": 3}
    site, output = add_site(tmp_path, all=keys, mailservers={"postsrsd_generation": 4})
    assert "other values of [mail_acme_key_number, mail_dkim_selectors, postsrsd_generation]" in output, output
    assert not site.touched.exists()


def test_a_site_without_acme_is_refused(tmp_path: Path) -> None:
    site, output = add_site(tmp_path, all={"mail_acme": False})
    assert "other values of [mail_acme]" in output and not site.touched.exists(), output


def test_a_site_without_internet_mail_is_refused(tmp_path: Path) -> None:
    site, output = add_site(tmp_path, all={"mail_internet": False})
    assert "other values of [mail_internet]" in output and not site.touched.exists(), output


def test_another_order_of_the_dkim_selectors_is_accepted(tmp_path: Path) -> None:
    """The run then ends at the first connection."""
    site, output = add_site(tmp_path, all={"mail_dkim_selectors": ["dkim2", "DKIM1"]})
    assert "other values" not in output and site.touched.exists(), output
