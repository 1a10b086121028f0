# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters that put together what the mailservers know, for trace-message.yml and show-queues.yml."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.mail.ha.plugins.plugin_utils._reports import mail_story, mail_story_text, queues_text
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def _answers(
    hosts: t.Iterable[str], hostvars: t.Any, register: str, key: str = 'lines'
) -> tuple[dict[str, t.Any], dict[str, str]]:
    """What the nodes have found, and why others have not."""
    results = {host: plain(hostvars[host].get(register)) or {} for host in plain(hosts)}
    return (
        {host: result for host, result in results.items() if key in result},
        {
            host: ' '.join(str(result.get('msg') or 'it gave no answer').split())
            for host, result in results.items()
            if key not in result
        },
    )


def question(hosts: t.Any, hostvars: t.Any, register: str) -> dict[str, t.Any]:
    """See the file mail_trace_question.yml beside this one."""
    return mail_story.question(_answers(hosts, hostvars, register)[0])


def trace(hosts: t.Any, hostvars: t.Any, registers: t.Sequence[str], search: t.Any) -> dict[str, t.Any]:
    """See the file mail_trace.yml beside this one."""
    found, followed = registers
    first, missing = _answers(hosts, hostvars, found)
    second, lost = _answers(first, hostvars, followed)
    stories = mail_story.stories(
        {host: [answer, *([second[host]] if host in second else [])] for host, answer in first.items()}
    )
    # Where there was nothing to follow, nobody was asked again.
    lost = {
        host: reason for host, reason in lost.items() if not (plain(hostvars[host].get(followed)) or {}).get('skipped')
    }
    return {
        'messages': [plain(dataclasses.asdict(story)) for story in stories[: search['limit']]],
        'missing': missing | lost,
        'text': mail_story_text.screen(stories, plain(search), first, missing | lost),
    }


def queues(hosts: t.Any, hostvars: t.Any, register: str) -> dict[str, t.Any]:
    """See the file mail_queues.yml beside this one."""
    answers, missing = _answers(hosts, hostvars, register, 'problems')
    keys = ('queued', 'queues', 'destinations', 'destinations_total', 'problems')
    return {
        'nodes': {host: {key: answer[key] for key in keys if key in answer} for host, answer in answers.items()},
        'missing': missing,
        'text': queues_text.screen(answers, missing),
    }


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'mail_queues': queues, 'mail_trace': trace, 'mail_trace_question': question}
