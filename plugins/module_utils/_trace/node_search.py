# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What one mail server knows of a message, for mail.ha.mail_log_info and "ha-mail message trace"."""

from __future__ import annotations

import glob
import os
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._trace import mail_search
from ansible_collections.mail.ha.plugins.module_utils._trace.mail_journal import MailJournal

WORDS = ('sender', 'recipient', 'subject', 'message_id')
QUEUE = ['postqueue', '-j']


def next_try(spool: str, queue: str, queue_id: str) -> float | None:
    """When Postfix tries a message again (s since the epoch). That is the time of its file (qmgr(8))."""
    for place in ('', '*/', '*/*/'):
        for path in glob.glob(f'{glob.escape(spool)}/{queue}/{place}{queue_id}'):
            try:
                return os.stat(path).st_mtime
            except OSError:  # it has just been delivered
                return None
    return None


def answer(
    parameters: t.Mapping[str, t.Any], journal: MailJournal, queue: t.Callable[[], t.Iterable[str]]
) -> dict[str, t.Any]:
    """What mail_log_info returns. Raises asking.NoAnswer where the journal cannot be read."""
    problems: list[str] = []

    def listed() -> t.Iterator[str]:
        try:
            yield from queue()
        except asking.NoAnswer as error:
            problems.append(
                f'the queue could not be read, so mail that waits may be missing: {error}. '
                'Look at "systemctl status postfix".'
            )

    words = {name: parameters[name] for name in WORDS if parameters[name]}
    if words:
        found = mail_search.look(words, parameters['since'], parameters['limit'], journal.read, listed)
    else:
        found = mail_search.follow(parameters['ids'], parameters['known'], parameters['since'], journal.read, listed)
    for queue_id, message in found['queue'].items():
        message['next_try'] = next_try(parameters['spool'], message['queue'], queue_id)
    begins = journal.begins(parameters['since'])
    if journal.cut:
        problems.append(
            f'the search ended after {journal.seconds:g} s, so older messages may be missing; '
            'search a shorter time, or set a longer limit.'
        )
    return {**found, 'begins': begins, 'problems': problems}
