# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask for the facts of a new site and write its files."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.mail.ha.plugins.action.node_release import collection_version
from ansible_collections.mail.ha.plugins.plugin_utils._new_site import files, next_steps, questions, repository
from ansible_collections.mail.ha.plugins.plugin_utils._new_site.values import InputError


class ActionModule(ActionBase):
    """Runs on the control node. Touches no host."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """See the documentation of the module."""
        result = super().run(tmp, task_vars)
        self.validate_argument_spec({})
        # Unlike task_vars, these reveal a misspelt name, and have no `user` or `domain` of an unrelated inventory.
        extra_vars = self._task.get_variable_manager().extra_vars
        try:
            return result | self._create(
                {name: _as_text(value) for name, value in extra_vars.items() if not name.startswith("ansible_")}
            )
        except (InputError, OSError) as error:
            return result | {"failed": True, "msg": f"{error}."}
        except AnsiblePromptInterrupt:
            return result | {"failed": True, "msg": "Interrupted; nothing was written."}

    def _create(self, options: dict[str, str]) -> dict[str, t.Any]:
        if "_raw_params" in options:
            raise InputError(
                f"found '{options['_raw_params']}' after -e, expected NAME=VALUE; "
                "separate addresses with commas and no spaces"
            )
        directory = Path(options.pop("directory", "")).expanduser()
        source = options.pop("source", "")
        release = repository.requirement(source, collection_version(Path(__file__).resolve().parents[2]))
        given = questions.parse_arguments([f"{name}={value}" for name, value in options.items()])
        files.require_absent(directory, repository.ENTRIES)
        site = questions.ask(given, questions.Terminal(_read_answer, Display().display, "-e "))
        content = repository.render(site, release)
        if self._task.check_mode:
            text = f"A real run writes {', '.join(repository.ENTRIES)} in {directory.absolute()}."
        else:
            files.write(directory, content)
            text = next_steps.for_repository(directory, site, "" if source else release["name"])
        diff = [{"before": "", "after": after, "after_header": name} for name, after in content.items()]
        return {"changed": True, "files": list(content), "next_steps": text, "diff": diff if self._task.diff else []}


def _as_text(value: object) -> str:
    """Extra variables in JSON or YAML may be lists, booleans or null."""
    if isinstance(value, list):
        return ",".join(map(str, value))
    return "" if value is None else str(value)


def _read_answer(prompt: str) -> str | None:
    try:
        answer = Display().prompt_until(prompt).decode(errors="replace")
    except AnsiblePromptNoninteractive:
        return None
    Display().display(answer)  # Ansible erases the line that was typed
    return answer
