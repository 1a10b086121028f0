"""Let a checkout's playbooks run by their path from any directory, as cron runs them.

Ansible reads ansible.cfg from the current directory, before it loads any plugin, and cannot read another one later.
So the command is restarted with the checkout's. That has to happen before the inventory is read, or secrets beside the
hosts file are parsed as hosts. The only code beside a playbook that Ansible loads so early is an inventory plugin that
is enabled by default: hence this file's name. Ansible gets its own plugin back, unchanged.

A run of mail.ha.NAME does not use this file, and an installed collection never restarts.
"""

from __future__ import annotations

import importlib.util
import os
import pathlib
import shutil
import stat
import sys

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.loader import inventory_loader

ROOT = pathlib.Path(__file__).resolve().parents[2]
SETTINGS = ROOT / "ansible.cfg"
INSTALLED = (ROOT / "MANIFEST.json").exists()

InventoryModule = inventory_loader.get("ansible.builtin.host_list", class_only=True)


def found() -> bool:
    """Whether the settings in force lead to the collection and the roles of this project."""
    roles = any((pathlib.Path(path) / "validate_inventory").is_dir() for path in constants.DEFAULT_ROLES_PATH)
    try:
        return (roles or INSTALLED) and importlib.util.find_spec("ansible_collections.mail.ha") is not None
    except ImportError:
        return False


def restart() -> None:
    """Start the same command again, with our ansible.cfg: Ansible looks for one where it is started, and cron starts it elsewhere."""
    if INSTALLED:
        raise AnsibleError(
            f"{ROOT} is not in Ansible's collections path. No host was touched; set ANSIBLE_CONFIG to "
            "the site's ansible.cfg and run the playbook as mail.ha.NAME."
        )
    reason = ""
    if constants.CONFIG_FILE and pathlib.Path(constants.CONFIG_FILE).resolve() == SETTINGS:
        reason = "something in the environment overrides it: ANSIBLE_ROLES_PATH or ANSIBLE_COLLECTIONS_PATH"
    elif "ANSIBLE_CONFIG" in os.environ:
        reason = f"ANSIBLE_CONFIG names {constants.CONFIG_FILE}"
    elif SETTINGS.stat().st_mode & stat.S_IWOTH or ROOT.stat().st_mode & stat.S_IWOTH:
        reason = "everybody may write there, and Ansible trusts no such file by itself"
    if reason:
        raise AnsibleError(
            f"The roles of this project are not found, for {SETTINGS} is not heeded: {reason}. No host was touched; "
            f"set ANSIBLE_CONFIG={SETTINGS} and unset what overrides it."
        )
    os.environ["ANSIBLE_CONFIG"] = str(SETTINGS)
    shutil.rmtree(constants.DEFAULT_LOCAL_TMP)  # this process's own; Ansible would remove it at exit
    os.execv(sys.executable, sys.orig_argv)


if not found():
    restart()

from ansible_collections.mail.ha.plugins.plugin_utils._startup import preflight  # noqa: E402  only now it is found

preflight.before_inventory()
