"""Put the processes of a playbook run on the test's clock. Python imports this file at startup, from PYTHONPATH."""

from __future__ import annotations

import builtins
import importlib
import os
import sys
from types import ModuleType

SESSION_MODULE = "ansible_collections.mail.ha.plugins.plugin_utils._firewall.session"

sys.path.append(os.path.dirname(os.path.dirname(os.path.dirname(__file__))))
clock = importlib.import_module("virtual_time.clock")
sys.path.pop()
clock.CLOCK.open(os.environ[clock.FILE_VARIABLE])
original_import = builtins.__import__


# Not a finder in sys.meta_path, because Ansible puts its own finder for collections first. Not an import of Netmiko
# at startup, because that is slow and most processes do not need it.
def patched_import(
    name: str,
    globals: dict[str, object] | None = None,
    locals: dict[str, object] | None = None,
    fromlist: tuple[str, ...] = (),
    level: int = 0,
) -> ModuleType:
    """Import as usual, except for the firewall plugins' `time` and Netmiko."""
    module = original_import(name, globals, locals, fromlist, level)
    if name == "time" and globals and globals.get("__name__") in clock.PLUGIN_MODULES:
        return clock.CLOCK
    if name == "netmiko" and globals and globals.get("__name__") == SESSION_MODULE:
        importlib.import_module("virtual_time.client").install()
    return module


builtins.__import__ = patched_import
