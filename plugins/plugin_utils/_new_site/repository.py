# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a site that is a repository of its own."""

from __future__ import annotations

import json
import re

from . import inventory
from .site import Site
from .values import InputError

ENTRIES = ("ansible.cfg", "requirements.yml", ".gitignore", "inventory")
_REQUIREMENTS = """\
# The release of mail.ha that this site uses. Install it from this directory:
#   ansible-galaxy collection install --force -r requirements.yml
# The entry is {{name: git+URL, type: git, version: COMMIT}} or {{name: FILE.tar.gz, type: file, version: VERSION}}.
collections:
  - name: {name}
    type: {type}
    version: {version}
"""
_PREFLIGHT = """\
# Stops a run without this site's ansible.cfg before Ansible reads secrets/ as a list of hosts.
plugin: mail.ha.preflight
"""
_GITIGNORE = """\
# Passwords and keys
/inventory/secrets/
# Saved firewall configurations, logs and reports
/state/
"""


def requirement(source: str, version: str) -> dict[str, str]:
    """The entry of requirements.yml for a source in the form that `ansible-galaxy collection install` takes.

    ansible-galaxy does not record a source, so the default is the tarball's name. The bare name mail.ha would install
    whatever somebody has published under it.
    """
    if re.search(r"https?://[^/]*@|://[^/]*:[^/]*@", source):
        raise InputError(
            "source: found credentials in the URL, expected none in a file that goes into git; "
            "use an ssh key or a git credential helper"
        )
    if git := re.fullmatch(r"(git[+@][^,]+),([^,\s]+)", source):
        return {"name": git[1], "type": "git", "version": git[2]}
    if source and not source.endswith(".tar.gz"):
        raise InputError(
            f"source: found '{source}', expected git+URL,COMMIT or a .tar.gz file; "
            "give what you installed, with its commit or tag"
        )
    return {
        "name": source or f"mail-ha-{version}.tar.gz",
        "type": "url" if re.match("https?://", source) else "file",
        "version": version,
    }


def render(site: Site, release: dict[str, str]) -> dict[str, str]:
    """``{relative path: text}``; ``release`` is a result of requirement()."""
    quoted = {key: json.dumps(value, ensure_ascii=False) for key, value in release.items()}
    return {
        "ansible.cfg": inventory.read_template(site.template, "ansible.cfg"),
        "requirements.yml": _REQUIREMENTS.format(**quoted),
        ".gitignore": _GITIGNORE,
        "inventory/00-preflight.yml": _PREFLIGHT,
        **{f"inventory/{name}": text for name, text in inventory.render(site).items()},
    }
