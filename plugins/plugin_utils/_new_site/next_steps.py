# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The closing text: the steps from this inventory to a running site."""

from __future__ import annotations

import os
import shlex
from collections.abc import Callable
from pathlib import Path

from .inventory import SETTINGS
from .site import BACKUP_HOST, Site


def for_checkout(directory: Path, site: Site, checkout: Path) -> str:
    """Numbered steps for an inventory that is used with the playbooks of a checkout."""
    playbooks = checkout / "playbooks"
    if checkout.is_relative_to(Path.cwd()):
        playbooks = Path(os.path.relpath(playbooks))
    build = _build(site, lambda name: ["-i", str(directory), str(playbooks / f"{name}.yml")])
    return _numbered(directory, _steps(directory, site, build))


def for_repository(directory: Path, site: Site, assumed_tarball: str) -> str:
    """Numbered steps for a site of its own. ``assumed_tarball`` is empty if the user named the release's source."""
    inventory = Path("inventory")
    build = _build(site, lambda name: ["-i", str(inventory), f"mail.ha.{name.replace('-', '_')}"])
    steps = _steps(inventory, site, build)
    if directory.resolve() != Path.cwd():
        steps.insert(0, ["Change to the site's directory.", f"    cd {shlex.quote(str(directory.absolute()))}"])
    if assumed_tarball and not (directory / assumed_tarball).exists():
        steps.append(
            [
                f"requirements.yml pins this release as {assumed_tarball}. Put that file beside it,",
                "or enter the git URL and the commit that you installed.",
            ]
        )
    return _numbered(directory.absolute(), steps)


def _steps(directory: Path, site: Site, build: list[str]) -> list[list[str]]:
    preparation = [_review(directory, site), _alerts(directory, site), _log_in(site)]
    return [*preparation, build, _dns(site), _keep(directory, site)]


def _numbered(directory: Path, steps: list[list[str]]) -> str:
    numbered = [f"{number}. " + "\n   ".join(lines) for number, lines in enumerate(steps, 1)]
    return "\n\n".join([f"\n{directory} is written.", *numbered])


def _review(directory: Path, site: Site) -> list[str]:
    lines = [f"Read {directory / SETTINGS}. Accounts are in accounts.yml beside it."]
    if site.lan:
        return [
            *lines,
            f"The nodes will accept ssh only from {site.lan}. If this machine is elsewhere,",
            "add its network to mail_admin_networks.",
        ]
    return [
        *lines,
        f"The machines must not use {site.overlay_network()} already: it becomes the cluster's network.",
        "If an interface has another address than the one you gave (1:1 NAT), set mail_bind_address in hosts.yml.",
    ]


def _alerts(directory: Path, site: Site) -> list[str]:
    """The URL is read from standard input, which keeps it out of the process list and the shell's history."""
    secrets = shlex.quote(str(directory / "secrets"))
    store = "ansible-vault encrypt --output" if site.encrypted else "cat >"
    command = f"    (umask 077; mkdir -p {secrets}; {store} {secrets}/alert_url)"
    password = "give the vault password if asked, " if site.encrypted else ""
    how = f"run this, {password}paste the URL, and press Enter and Ctrl-D."
    if site.receiver:
        return [f"Store your {site.receiver} URL as a secret: {how}", command]
    return [
        "Monitoring is on, but NOBODY IS PAGED: the site has no alert receiver. To add one, now or later, uncomment",
        f"mail_alert_receivers in site.yml and set its type. Then {how}",
        command,
    ]


def _log_in(site: Site) -> list[str]:
    return [
        "Log in to each machine once, to accept its host key. The login must work with an ssh key (ssh-copy-id).",
        *(f"    ssh {site.user}@{address} true" for address in site.machines.values()),
    ]


def _build(site: Site, arguments: Callable[[str], list[str]]) -> list[str]:
    vault = ["--ask-vault-pass"] if site.encrypted else []
    sudo = ["-K"] if site.user != "root" else []
    runs = [
        ("check-inventory", vault),
        ("site", ["--check", *sudo, *vault]),
        *((name, sudo + vault) for name in ("site", "accounts", "check-service")),
    ]
    if site.receiver:
        runs.append(("check-alerts", sudo + vault))
    tests = "a test mail and a test page" if site.receiver else "a test mail"
    lines = [
        f"Check the inventory, do a dry run, build the site, create the accounts, and send {tests}.",
        *("    " + shlex.join(["ansible-playbook", *arguments(name), *options]) for name, options in runs),
    ]
    if sudo:
        lines.append(f"-K asks for the sudo password of {site.user}; leave it out if sudo needs none.")
    if vault:
        lines.append("Choose the vault password when it is first asked for, and give the same one ever after.")
    return lines


def _dns(site: Site) -> list[str]:
    addresses = " and ".join(", ".join(map(str, site.client_addresses)).rsplit(", ", 1))
    translated = " (or those that a router translates to them)" if site.lan else ""
    return [
        f"In DNS: mail.{site.domain} with the addresses {addresses}{translated},",
        f"and an MX record of {site.domain} that points to it. The build ends with all records, SPF and PTR too.",
    ]


def _keep(directory: Path, site: Site) -> list[str]:
    state = "encrypted" if site.encrypted else "unencrypted"
    backups = (
        f"{BACKUP_HOST} makes hourly backups, whose key is among these secrets"
        if BACKUP_HOST in site.addresses
        else "Nothing is backed up until a host is in the group backups"
    )
    return [
        f"Keep a copy of {directory / 'secrets'}, where the build stores passwords and keys, {state}.",
        f"Git ignores that directory. {backups}; see docs/backups.md.",
    ]
