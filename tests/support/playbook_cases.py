"""Run several cases in one ansible-playbook process, because a start costs more than the tasks of a short case.

The cases share the inventory, the command line and all facts. A case that depends on one of those needs its own run.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from types import MappingProxyType
from typing import Any, NamedTuple

from .commands import Result

Play = dict[str, Any]
FAILED = 2
RESCUE = "Record that the case failed"


class Outcome(NamedTuple):
    """The exit code, and the output on one line."""

    code: int
    output: str

    @classmethod
    def of(cls, result: Result) -> Outcome:
        """The outcome of a whole run."""
        return cls(result.returncode, " ".join(result.output.split()))


class Case(NamedTuple):
    """Plays that have only `tasks`, and variables that are added to each. These are not in `hostvars`."""

    plays: Sequence[Play]
    variables: Mapping[str, object] = MappingProxyType({})


def run_cases(run: Callable[[list[Play]], tuple[int, str]], cases: Mapping[str, Case]) -> dict[str, Outcome]:
    """The outcome of each case. `run` starts one playbook with the plays that it is given.

    A failed task ends only its own case, whose code is then FAILED. The last case has no such guard, so it is the one
    that shows the real exit code and that a refusal stops the run.
    """
    last = len(cases) - 1
    plays = [
        {
            **play,
            "name": f"Case {number}",
            "vars": {**play.get("vars", {}), **case.variables},
            "tasks": play["tasks"] if number == last else _guarded(play, number),
        }
        for number, case in enumerate(cases.values())
        for play in case.plays
    ]
    code, output = run(plays)
    _before, *parts = re.split(r"PLAY \[Case (\d+)\]", output)
    outputs = [""] * len(cases)
    for index, text in zip(parts[::2], parts[1::2], strict=True):
        outputs[int(index)] += text
    assert code in (0, FAILED) and all(outputs), f"exit code {code}, or a case did not run: {output}"
    codes = [FAILED if f"TASK [{RESCUE}]" in text else 0 for text in outputs[:last]]
    return dict(zip(cases, map(Outcome, [*codes, code], outputs), strict=True))


def _guarded(play: Play, number: int) -> list[dict[str, Any]]:
    assert not play.keys() & {"pre_tasks", "roles", "post_tasks"}, "only `tasks` can be guarded"
    skip = {"ansible.builtin.meta": "end_play", "when": f"hostvars['localhost'].failed_case | default(-1) == {number}"}
    record = {
        "name": RESCUE,
        "ansible.builtin.set_fact": {"failed_case": number},
        "delegate_to": "localhost",
        "delegate_facts": True,
        # Shows the task even where the output leaves out unchanged ones.
        "changed_when": True,
    }
    return [skip, {"block": play["tasks"], "rescue": [record]}]
