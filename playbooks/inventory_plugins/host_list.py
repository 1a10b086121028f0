"""What has to happen before Ansible reads an inventory, for every playbook in the folder above.

Of what lies beside a playbook this runs first, whatever the settings: Ansible looks here too for its own plugin `host_list`, and asks for that before it
reads an inventory. It gets it, unchanged. Later would be too late: without our ansible.cfg, passwords beside the hosts are read as hosts.
"""

from __future__ import annotations

import atexit
import importlib.util
import os
import pathlib
import stat
import sys

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.loader import inventory_loader

ROOT = pathlib.Path(__file__).resolve().parents[2]
SETTINGS = ROOT / "ansible.cfg"

InventoryModule = inventory_loader.get("ansible.builtin.host_list", class_only=True)


def found() -> bool:
    """Whether the settings in force lead to the collection and the roles of this project."""
    roles = any((pathlib.Path(path) / "validate_inventory").is_dir() for path in constants.DEFAULT_ROLES_PATH)
    try:
        return roles and importlib.util.find_spec("ansible_collections.mail.ha") is not None
    except ImportError:
        return False


def start_anew() -> None:
    """Start the same command again, with our ansible.cfg: Ansible looks for one where it is started, and cron starts it elsewhere."""
    reason = ""
    if constants.CONFIG_FILE and pathlib.Path(constants.CONFIG_FILE).resolve() == SETTINGS:
        reason = "something in the environment overrides it: ANSIBLE_ROLES_PATH or ANSIBLE_COLLECTIONS_PATH"
    elif "ANSIBLE_CONFIG" in os.environ:
        reason = f"ANSIBLE_CONFIG names {constants.CONFIG_FILE}"
    elif SETTINGS.stat().st_mode & stat.S_IWOTH or ROOT.stat().st_mode & stat.S_IWOTH:
        reason = "everybody may write there, and Ansible trusts no such file by itself"
    if reason:
        raise AnsibleError(f"The roles of this project are not found, for {SETTINGS} is not heeded: {reason}. No host was touched; "
                           f"set ANSIBLE_CONFIG={SETTINGS} and unset what overrides it.")
    os.environ["ANSIBLE_CONFIG"] = str(SETTINGS)
    atexit._run_exitfuncs()  # they remove temporary files
    os.execv(sys.executable, sys.orig_argv)


if not found():
    start_anew()

from ansible_collections.mail.ha.plugins.plugin_utils._inventory import named as inventory_named  # noqa: E402  only now it is found

inventory_named.begin(ROOT)
