# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fill in the template of an inventory."""

from __future__ import annotations

import re
from pathlib import Path

from .site import BACKUP_HOST, Site
from .values import InputError

# Not inventories/, where a fork may have turned an example into its site: a release contains nothing from there.
TEMPLATES = Path(__file__).with_name("templates")
HOSTS, SETTINGS = "hosts.yml", "group_vars/all/site.yml"
FILES = (HOSTS, SETTINGS, "group_vars/all/accounts.yml", "group_vars/mailservers/postfix.yml")
# The example values in the templates.
_LAN_EXAMPLES = {
    "lb1": "192.0.2.11",
    "lb2": "192.0.2.12",
    "mail1": "192.0.2.21",
    "mail2": "192.0.2.22",
    "mail3": "192.0.2.23",
    "service1": "192.0.2.101",
    "service2": "192.0.2.102",
    "seats": "192.0.2.201",
}
_HOSTER_EXAMPLES = {"mail1": "192.0.2.21", "mail2": "198.51.100.22", "mail3": "203.0.113.23"}
_BACKUP_OVERLAY_OFFSET = 31


def require_unused(directory: Path) -> None:
    """Refuse anything but a missing or an empty directory."""
    if directory.exists() and (not directory.is_dir() or any(directory.iterdir())):
        raise InputError(
            f"'{directory}' is there already, expected a new or empty directory; "
            "name another one, or edit what is there"
        )


def read_template(layout: str, path: str) -> str:
    """The layout's own template of a file, or else the common one."""
    name = f"{Path(path).name}.in"
    own = TEMPLATES / layout / name
    return (own if own.exists() else TEMPLATES / name).read_text(encoding="utf-8")


def render(site: Site) -> dict[str, str]:
    """``{relative path: text}`` of the inventory."""
    replacements = _replacements(site)
    pattern = re.compile(rf"(['\"]?)({'|'.join(map(re.escape, replacements))})\b")

    def replace(match: re.Match[str]) -> str:
        return match[1] + replacements[match[2]] if match[1] else _scalar(replacements[match[2]])

    files = {name: pattern.sub(replace, read_template(site.template, name)) for name in FILES}
    if site.user != "root":
        login = f'ansible_user: "{site.user}"\nansible_become: true\n'
        files[SETTINGS] = files[SETTINGS].replace("ansible_user: root\n", login)
    if site.encrypted:
        files[SETTINGS] = _add_after(files[SETTINGS], "mail_secrets_dir:", "mail_secrets_encrypted: true")
    if site.receiver:
        files[SETTINGS] = files[SETTINGS].replace(
            "# mail_alert_receivers:\n#   - {name: on-call, type: webhook",
            f"mail_alert_receivers:\n  - {{name: on-call, type: {site.receiver}",
        )
    if BACKUP_HOST in site.addresses:
        own = _scalar(str(site.addresses[BACKUP_HOST]))
        variables = (
            f"mail_address: {own}"
            if site.lan
            else (f"mail_public_address: {own}, mail_address: {site.overlay_network()[_BACKUP_OVERLAY_OFFSET]}")
        )
        files[HOSTS] = _add_after(files[HOSTS], "        mail3:", f"        {BACKUP_HOST}: {{{variables}}}")
        files[HOSTS] = files[HOSTS].replace("backups: {}", f"backups:\n      hosts: {{{BACKUP_HOST}: {{}}}}")
    return files


def _replacements(site: Site) -> dict[str, str]:
    examples = _LAN_EXAMPLES if site.lan else _HOSTER_EXAMPLES
    result = {example: str(site.addresses[name]) for name, example in examples.items() if name in site.addresses}
    if site.lan:
        result["192.0.2.0/24"] = str(site.lan)
    else:
        result["10.250.0"] = str(site.overlay_network().network_address).removesuffix(".0")
    return result | {"example.org": site.domain}


def _scalar(value: str) -> str:
    """YAML would misread the colons of an IPv6 address."""
    return f'"{value}"' if ":" in value else value


def _add_after(text: str, start: str, line: str) -> str:
    end = text.index("\n", text.index(f"\n{start}") + 1) + 1
    return f"{text[:end]}{line}\n{text[end:]}"
