# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ansible's own output, but for reports, long messages, and how long things took."""

from __future__ import annotations

DOCUMENTATION = r'''
name: screen
type: stdout
short_description: Ansible's default output, with reports as plain text
version_added: 0.12.0
description:
  - As P(ansible.builtin.default#callback), but of a playbook that only reports (C(check-*), C(show-*), C(lab-summary)) nothing is printed
    but what M(mail.ha.show) shows, warnings, and failures. With C(-v) it is printed like any other.
  - The same applies when such a playbook is run by its name in the collection, such as C(mail.ha.check_health).
  - A failure whose message has several lines, such as the list of errors in an inventory, is printed as text, once.
  - Other playbooks end with the time that they took, and their slowest tasks.
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
requirements:
  - Set it as C(stdout_callback) in C(ansible.cfg), or in the environment as E(ANSIBLE_STDOUT_CALLBACK), which is what AWX reads.
'''

import time
import typing as t

from ansible import constants as C

from ansible_collections.mail.ha.plugins.plugin_utils._startup import ansible_internals, installation

REPORTS = ('check-', 'show-', 'trace-', 'incident-', 'lab-summary')
# Of a run shorter than this many seconds nobody asks where the time went.
LONG = 30
SLOWEST = 5


class CallbackModule(ansible_internals.DefaultCallback):
    """The callback; see DOCUMENTATION."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = 'stdout'
    CALLBACK_NAME = 'mail.ha.screen'

    def __init__(self) -> None:
        super().__init__()
        self._report = False
        self._began = time.monotonic()
        self._task: tuple[str, float] | None = None
        self._took: list[tuple[float, str]] = []

    def v2_playbook_on_start(self, playbook: t.Any) -> None:
        """A playbook is a report by its name."""
        name = installation.playbook_name(ansible_internals.playbook_path(playbook))
        self._report = name.startswith(REPORTS) and not self._display.verbosity
        self.task_banners = not self._report
        self._began = time.monotonic()
        self._took = []
        super().v2_playbook_on_start(playbook)

    def _note(self, name: str | None) -> None:
        """Another task begins, or none."""
        now = time.monotonic()
        if self._task:
            self._took.append((now - self._task[1], self._task[0]))
        self._task = (name, now) if name else None

    def v2_playbook_on_task_start(self, task: t.Any, is_conditional: bool) -> None:
        """Time the task."""
        self._note(task.get_name().strip())
        if not self._report:
            super().v2_playbook_on_task_start(task, is_conditional)

    def v2_playbook_on_handler_task_start(self, task: t.Any) -> None:
        """Time the handler."""
        self._note(task.get_name().strip())
        if not self._report:
            super().v2_playbook_on_handler_task_start(task)

    def v2_playbook_on_play_start(self, play: t.Any) -> None:
        """No banner before a report."""
        if not self._report:
            super().v2_playbook_on_play_start(play)

    def v2_playbook_on_include(self, included_file: t.Any) -> None:
        """Where tasks come from is no part of a report."""
        if not self._report:
            super().v2_playbook_on_include(included_file)

    def v2_runner_on_ok(self, result: t.Any) -> None:
        """Of a report only the warnings."""
        if self._report:
            self.print_warnings(result)
        else:
            super().v2_runner_on_ok(result)

    def v2_runner_item_on_ok(self, result: t.Any) -> None:
        """As for a task without a loop."""
        if self._report:
            self.print_warnings(result)
        else:
            super().v2_runner_item_on_ok(result)

    def v2_runner_on_skipped(self, result: t.Any) -> None:
        """Nothing, of a report."""
        if not self._report:
            super().v2_runner_on_skipped(result)

    def v2_runner_item_on_skipped(self, result: t.Any) -> None:
        """Nothing, of a report."""
        if not self._report:
            super().v2_runner_item_on_skipped(result)

    def v2_playbook_on_no_hosts_matched(self) -> None:
        """A site without a group is no news."""
        if not self._report:
            super().v2_playbook_on_no_hosts_matched()

    def v2_playbook_on_no_hosts_remaining(self) -> None:
        """The failure itself has said why."""
        if not self._report:
            super().v2_playbook_on_no_hosts_remaining()

    def v2_runner_on_failed(self, result: t.Any, ignore_errors: bool = False) -> None:
        """A failure; one whose message is written for people is printed as it is."""
        message = str(result.result.get('msg', ''))
        told = self._report or '\n' in message
        # What a command said, or an item of a loop, is not in the message.
        if not told or not message or 'results' in result.result or 'rc' in result.result or self._display.verbosity:
            super().v2_runner_on_failed(result, ignore_errors)
            return
        self.print_banner_once(result.task)
        self.print_warnings(result)
        first = f'fatal: [{self.host_label(result)}]: FAILED!\n'
        if self._report:
            first = '' if result.host.get_name() == 'localhost' else f'{self.host_label(result)}: '
        self._display.display(
            first + message.rstrip(), color=C.COLOR_ERROR, stderr=self.get_option('display_failed_stderr')
        )
        if ignore_errors:
            self._display.display('...ignoring', color=C.COLOR_SKIP)

    def v2_runner_on_unreachable(self, result: t.Any) -> None:
        """One line, of a report; none where the report itself tells it."""
        if not self._report:
            super().v2_runner_on_unreachable(result)
        elif not result.task.ignore_unreachable:
            self._display.display(
                f"{self.host_label(result)}: {' '.join(str(result.result.get('msg', 'it cannot be reached')).split())}",
                color=C.COLOR_UNREACHABLE,
                stderr=self.get_option('display_failed_stderr'),
            )

    def v2_playbook_on_stats(self, stats: t.Any) -> None:
        """Who was changed, and where the time went."""
        self._note(None)
        if self._report:
            return
        super().v2_playbook_on_stats(stats)
        whole = time.monotonic() - self._began
        if whole < LONG:
            return
        self._display.display(f'{whole:.0f} s in all; the slowest tasks:')
        for seconds, name in sorted(self._took, reverse=True)[:SLOWEST]:
            self._display.display(f'{seconds:7.1f} s  {name}')
