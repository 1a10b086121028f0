"""The process behind tests.support.forked: it imports Ansible and the collection once, and forks for each request.

A request is one line of JSON on standard input, and its answer is the exit code on standard output. The server itself
parses no command line and reads no inventory, so every child starts without the state of another case.
"""

from __future__ import annotations

import atexit
import importlib
import json
import os
import pathlib
import sys
import traceback
from collections.abc import Callable
from typing import Any, NoReturn

import ansible.cli.playbook
from ansible import constants
from ansible.parsing.dataloader import DataLoader
from ansible.plugins import loader as plugins

MODULES = {
    "ansible": "adhoc",
    "ansible-inventory": "inventory",
    "ansible-playbook": "playbook",
    "ansible-vault": "vault",
}
UTILS = "ansible_collections.mail.ha.plugins.plugin_utils"


def preload() -> Callable[[], None]:
    """Load what every run loads. The result takes over the templates that earlier children have compiled."""
    plugins.init_plugin_loader()
    # The collection's modules can only be imported from here on.
    root = importlib.import_module(f"{UTILS}._startup.installation").ROOT
    importlib.import_module(f"{UTILS}._inventory.named")
    command_line = importlib.import_module(f"{UTILS}._startup.command_line")
    files = DataLoader()
    command_line.known_variables(files, str(root / "roles"), str(root / "playbooks/group_vars/all"))
    for kind in (plugins.connection_loader, plugins.shell_loader, plugins.become_loader):
        list(kind.all(class_only=True))
    # A second initialisation would print a warning, and a new loader would parse all argument specs again.
    vars(ansible.cli).update(init_plugin_loader=lambda _paths: None, DataLoader=lambda: files)
    callback = plugins.callback_loader.get("mail.ha.preload")
    return lambda: callback.v2_playbook_on_task_start(None, False)


def execute(request: dict[str, Any]) -> NoReturn:
    """Become the requested command."""
    code = 1
    try:
        for descriptor, path in enumerate(request["streams"]):
            os.dup2(os.open(path, os.O_WRONLY | os.O_APPEND if descriptor else os.O_RDONLY), descriptor)
        os.chdir(request["cwd"])
        os.environ.clear()
        os.environ.update(request["environment"])
        sys.argv = request["argv"]
        # Ansible created the server's directory on import. Children that shared it would share its caches.
        directory = constants.config.get_config_value("DEFAULT_LOCAL_TMP", variables=vars(constants))
        constants.set_constant("DEFAULT_LOCAL_TMP", directory)
        importlib.import_module(f"ansible.cli.{MODULES[pathlib.Path(sys.argv[0]).name]}").main()
    except SystemExit as end:
        if isinstance(end.code, str):
            print(end.code, file=sys.stderr)
        else:
            code = int(end.code or 0)
    except Exception:  # pylint: disable=broad-exception-caught  # os._exit would hide it
        traceback.print_exc()
    finally:
        atexit._run_exitfuncs()  # pylint: disable=protected-access
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(code)


def main() -> None:
    """Serve until standard input ends."""
    refresh = preload()
    for line in sys.stdin:
        refresh()
        if not (child := os.fork()):
            execute(json.loads(line))
        print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), flush=True)


if __name__ == "__main__":
    main()
