"""Check the command line and the inventory before the first play of every playbook in the folder above.

It is found beside the playbooks, and so runs whatever callbacks the settings or the environment enable. In the collection somebody would have to enable it.
"""

from __future__ import annotations

import pathlib
import typing as t

from ansible import context
from ansible.errors import AnsibleError
from ansible.plugins.callback import CallbackBase

from ansible_collections.mail.ha.plugins.callback.screen import REPORTS
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import check as inventory_check
from ansible_collections.mail.ha.plugins.plugin_utils._startup import command_line, installation, preflight
from ansible_collections.mail.ha.plugins.plugin_utils._startup.ansible_internals import Inventory, playbook_path

PLAYBOOKS = pathlib.Path(__file__).resolve().parents[1]
CHECK = "check-inventory"
HERE = ("localhost", "127.", "::1")


class CallbackModule(CallbackBase):
    """Ends the run where the command line or the inventory has errors."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "check_inventory"

    def __init__(self) -> None:
        super().__init__()
        self._checked = False
        self._started = 0

    def v2_playbook_on_start(self, playbook: t.Any) -> None:
        """Once in a run, before the first playbook that may touch a host."""
        preflight.check_control_node()
        name = installation.playbook_name(playbook_path(playbook))
        plays = playbook.get_plays()
        self._started += 1
        if not plays:
            return
        inventory = Inventory(plays[0])
        if self._started == 1:
            self._check_command_line(command_line.option_errors, inventory)
        if not self._checked and (name == CHECK or needs_check(name, plays)):
            self._check_inventory(name, plays)
        # After the inventory check, which explains a missing group better.
        if self._started == 1:
            self._check_command_line(command_line.selection_errors, inventory)
        # That playbook runs here and is about all hosts, but the limit holds for those after it.
        if name == CHECK or self._started > 1:
            inventory.manager.subset(None if name == CHECK else context.CLIARGS["subset"])

    def v2_playbook_on_stats(self, stats: t.Any) -> None:
        """Ansible exits with 0 if --start-at-task matches no task."""
        task = context.CLIARGS.get("start_at_task")
        if task and not stats.processed and self._started == len(context.CLIARGS["args"]):
            preflight.end(f"Found no task to run for --start-at-task '{task}', expected a name from --list-tasks.")

    def _check_command_line(self, find_errors: t.Callable[[Inventory], list[str]], inventory: Inventory) -> None:
        try:
            errors = find_errors(inventory)
        except Exception as error:  # pylint: disable=broad-exception-caught  # Ansible would go on without a check
            self._display.error(error if isinstance(error, AnsibleError) else repr(error))
            errors = ["The command line could not be checked."]
        if errors:
            preflight.end("\n".join([*errors, "No host was touched."]))

    def _check_inventory(self, name: str, plays: list[t.Any]) -> None:
        self._checked = True
        try:
            findings = check(plays[0])
        except Exception as error:  # pylint: disable=broad-exception-caught  # Ansible would go on without a check
            self._display.error(error if isinstance(error, AnsibleError) else repr(error))
            preflight.end("The inventory could not be checked; no host was touched.")
        if name == CHECK or not name.startswith(REPORTS):
            for warning in inventory_check.warnings(findings):
                self._display.warning(warning)
        errors = inventory_check.errors(findings)
        if errors:
            preflight.end(inventory_check.list_errors(errors))


def needs_check(name: str, plays: list[t.Any]) -> bool:
    """Not where no host is touched, where the lab is made or removed, whatever its inventory, and in a test where one host plays a whole site."""
    sources = Inventory(plays[0]).sources
    in_tests = any(PLAYBOOKS.parent / "tests" in pathlib.Path(source).resolve().parents for source in sources)
    return not name.startswith("lab-") and not in_tests and any(map(reaches_hosts, plays))


def check(play: t.Any) -> list[dict[str, t.Any]]:
    """All findings, with the variables that hosts have in our playbooks."""
    loader = play.get_loader()
    before = loader.get_basedir()
    loader.set_basedir(str(PLAYBOOKS))
    try:
        return inventory_check.check(
            Inventory(play), str(PLAYBOOKS.parent / "roles"), str(PLAYBOOKS / "group_vars/all")
        )
    finally:
        loader.set_basedir(before)


def reaches_hosts(play: t.Any) -> bool:
    """Whether a play may touch another machine than this one."""
    if play.connection == "local":
        return False
    inventory, is_template = Inventory(play), "{{" in str(play.hosts)
    hosts = inventory.manager.get_hosts("all" if is_template else play.hosts, ignore_limits=True)
    if is_template and not hosts:
        return True
    if [host.name for host in hosts] == ["localhost"]:
        hosts = inventory.manager.get_hosts(ignore_limits=True)  # such a play sends others
    for host in hosts:
        variables = inventory.hostvars.raw_get(host.name)
        if (
            host.name != "localhost"
            and variables.get("ansible_connection") != "local"
            and not str(variables.get("ansible_host", host.name)).startswith(HERE)
        ):
            return True
    return False
