"""Fill in a template of inventories/ and write it."""

import re
import tempfile
from pathlib import Path

from .site import BACKUP_HOST, Site
from .values import InputError

ROOT = Path(__file__).resolve().parents[2]
HOSTS, SETTINGS = "hosts.yml", "group_vars/all/site.yml"
FILES = (HOSTS, SETTINGS, "group_vars/all/accounts.yml", "group_vars/mailservers/postfix.yml")
# The example values in the templates.
_LAN_EXAMPLES = {"lb1": "192.0.2.11", "lb2": "192.0.2.12", "mail1": "192.0.2.21", "mail2": "192.0.2.22",
                 "mail3": "192.0.2.23", "service1": "192.0.2.101", "service2": "192.0.2.102", "seats": "192.0.2.201"}
_HOSTER_EXAMPLES = {"mail1": "192.0.2.21", "mail2": "198.51.100.22", "mail3": "203.0.113.23"}
_BACKUP_OVERLAY_OFFSET = 31


def require_unused(directory: Path) -> None:
    """Refuse anything but a missing or an empty directory."""
    if directory.exists() and (not directory.is_dir() or any(directory.iterdir())):
        raise InputError(f"'{directory}' is there already, expected a new or empty directory; "
                         "name another one, or edit what is there")


def render(site: Site) -> dict[str, str]:
    """``{relative path: text}`` of the inventory."""
    replacements = _replacements(site)
    pattern = re.compile(rf"(['\"]?)({'|'.join(map(re.escape, replacements))})\b")

    def replace(match: re.Match[str]) -> str:
        return match[1] + replacements[match[2]] if match[1] else _scalar(replacements[match[2]])

    template = ROOT / "inventories" / site.template
    files = {name: pattern.sub(replace, (template / name).read_text(encoding="utf-8")) for name in FILES}
    if site.user != "root":
        login = f'ansible_user: "{site.user}"\nansible_become: true\n'
        files[SETTINGS] = files[SETTINGS].replace("ansible_user: root\n", login)
    if site.encrypted:
        files[SETTINGS] = _add_after(files[SETTINGS], "mail_secrets_dir:", "mail_secrets_encrypted: true")
    if BACKUP_HOST in site.addresses:
        own = _scalar(str(site.addresses[BACKUP_HOST]))
        variables = f"mail_address: {own}" if site.lan else (
            f"mail_public_address: {own}, mail_address: {site.overlay_network()[_BACKUP_OVERLAY_OFFSET]}")
        files[HOSTS] = _add_after(files[HOSTS], "        mail3:", f"        {BACKUP_HOST}: {{{variables}}}")
        files[HOSTS] = files[HOSTS].replace("backups: {}", f"backups:\n      hosts: {{{BACKUP_HOST}: {{}}}}")
    # A site may live in a repository of its own, where this checkout's .gitignore does not apply.
    return files | {".gitignore": "/secrets/\n"}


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


def write(directory: Path, site: Site) -> None:
    """Write all files aside first, so that a full disk leaves no half of an inventory."""
    files = render(site)
    directory.mkdir(parents=True, exist_ok=True)
    require_unused(directory)  # again: the questions may have taken long
    with tempfile.TemporaryDirectory(prefix=".new-", dir=directory) as staging:
        for name, text in files.items():
            path = Path(staging, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        for path in list(Path(staging).iterdir()):
            path.rename(directory / path.name)
