# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds the packages, groups and users that a node lacks. Ansible's own modules install them."""

from __future__ import annotations

import fnmatch
import grp
import pwd
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._deploy import commands


def installed_packages() -> dict[str, str]:
    """The version of each configured package; an empty one for a name that a package only provides."""
    fields = '${db:Status-Status}\t${Package}\t${Version}\t${Provides}\n'
    found: dict[str, str] = {}
    for line in commands.output('dpkg-query', '--show', '--showformat', fields).splitlines():
        status, name, version, provides = line.split('\t')
        if status == 'installed':
            found[name] = version
            for provided in filter(None, provides.split(',')):
                found.setdefault(provided.split()[0], '')
    return found


def has_package_lists() -> bool:
    """Cloud images have none, and the module apt takes an empty directory with a recent date for a valid cache."""
    return any(Path('/var/lib/apt/lists').glob('*_Packages*'))


def missing(wanted: Mapping[str, Any], installed: Mapping[str, str]) -> dict[str, list[Any]]:
    """The entries of `packages`, `groups` and `users` that differ. Kinds without any are left out."""
    found = {
        'packages': [package for package in wanted['packages'] if not _has_package(package, installed)],
        'groups': [group for group in wanted['groups'] if not _has_group(group)],
        'users': [user for user in wanted['users'] if not _has_user(user)],
    }
    return {kind: entries for kind, entries in found.items() if entries}


def _has_package(package: str, installed: Mapping[str, str]) -> bool:
    name, _separator, version = package.partition('=')
    return name in installed and fnmatch.fnmatchcase(installed[name], version or '*')


def _has_group(group: Mapping[str, Any]) -> bool:
    try:
        return group['gid'] in (None, grp.getgrnam(group['name']).gr_gid)
    except KeyError:
        return False


def _has_user(user: Mapping[str, Any]) -> bool:
    try:
        found = pwd.getpwnam(user['name'])
        return (
            user['uid'] in (None, found.pw_uid)
            and user['home'] in (None, found.pw_dir)
            and user['shell'] in (None, found.pw_shell)
            and (user['group'] is None or grp.getgrnam(user['group']).gr_gid == found.pw_gid)
            and all(user['name'] in grp.getgrnam(name).gr_mem for name in user['groups'])
        )
    except KeyError:
        return False
