# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stories of ``mail_story`` for people: what became of each message first, then how. Pure functions."""

from __future__ import annotations

import datetime
import re
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._trace import mail_log
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import enumerate_names
from ansible_collections.mail.ha.plugins.plugin_utils._reports.mail_story import Fate, Line, Story

# Of one message; the rest is in the JSON report.
MOST_FATES, MOST_EVENTS = 20, 15

ADVICE = {
    'sender': 'The sender here is the one of the envelope. Shops, newsletters and mailing lists use another one than people see: search for a part of it '
    '(the domain), or for the recipient.',
    'recipient': 'An alias is found by its own address and by that of the mailbox behind it.',
    'subject': 'A message that was refused never got as far as its subject: search for the sender or for the recipient.',
    'message_id': 'The Message-ID is in the headers of the message, as its sender has it; a queue id is found too.',
}
# How a search is widened: more messages, an earlier start, all lines.
PLAYBOOK_OPTIONS = ('-e limit=', '-e "since=\'7 days ago\'"', '-e trace_message_format=json')
NOWHERE = (
    "If it is in no log at all, it never came here. Then only the sender's server knows more: its log or its bounce names the server that it tried. "
    'Look whether that is one of ours (MX record of the domain), and whether the firewall lets it in.'
)


# Of a client that postscreen names; each try has another.
_PORT = re.compile(r'\]:\d+$')


def moment(time: float, day: bool = False) -> str:
    """10:15:03, with the date where it is wanted; in UTC."""
    return datetime.datetime.fromtimestamp(time, datetime.UTC).strftime('%Y-%m-%d %H:%M:%S' if day else '%H:%M:%S')


def screen(
    stories: t.Sequence[Story],
    search: t.Mapping[str, t.Any],
    searched: t.Mapping[str, t.Mapping[str, t.Any]],
    missing: t.Mapping[str, str],
    options: tuple[str, str, str] = PLAYBOOK_OPTIONS,
) -> str:
    """All that was found, or what was searched and what else to try.

    :param search: ``{words: {name: text}, since: str, limit: int}``
    :param searched: ``{node: what mail_log_info returned}``. :param missing: ``{node: why it did not answer}``
    """
    words, limit = search['words'], search['limit']
    where = (
        f"in the logs of {enumerate_names(list(searched))} since {search['since']} (UTC)"
        if searched
        else 'anywhere, because no node has answered'
    )
    asked = ', '.join(f'{name} {word!r}' for name, word in words.items())
    more = len(stories) > limit or any(answer['more'] for answer in searched.values())
    if stories:
        count = len(stories[:limit])
        lines = [f"{count} {'message' if count == 1 else 'messages'} with {asked} {where}, the latest first:"]
        for story in stories[:limit]:
            lines += ['', *_story(story, options[2])]
        if more:
            lines += [
                '',
                f'There are more; these are the latest {count}. Add a word (sender, recipient, subject, message_id), or ask for more with '
                f'{options[0]}{5 * limit}.',
            ]
    else:
        lines = [f'No message with {asked} {where}.']
    notes = [f'{node} is not in this: {reason}' for node, reason in missing.items()]
    notes += [
        f"{node}: its log begins only at {moment(answer['begins'], day=True)}"
        for node, answer in searched.items()
        if answer.get('begins')
    ]
    notes += [f'{node}: {problem}' for node, answer in searched.items() for problem in answer['problems']]
    if 'subject' in words and searched and not any(answer['subjects'] for answer in searched.values()):
        notes.append(
            'There is no subject in these logs, so none can be found: Postfix logs them only if header_checks says so.'
        )
    if notes:
        lines += ['', *(f'- {note}' for note in notes)]
    if not stories:
        lines += [
            '',
            'What else to try:',
            *(f'- {ADVICE[name]}' for name in words),
            f'- A longer time: {options[1]}.',
            f'- {NOWHERE}',
        ]
    return '\n'.join(lines)


def _story(story: Story, json_option: str) -> list[str]:
    size = (
        ''
        if story.size is None
        else f', {story.size / 1000:.0f} kB'
        if story.size >= 10000
        else f', {story.size} bytes'
    )
    lines = [
        f"{moment(story.begin, day=True)}  from <{story.sender}>"
        + (f' (login {story.login})' if story.login else '')
        + (f', "{story.subject}"' if story.subject else '')
        + size
        + (f', {story.message_id}' if story.message_id else '')
    ]
    for fate in story.fates[:MOST_FATES]:
        lines.append(f'  {_who(fate)}{fate.state.upper()}: {fate.text}{_next(fate)}')
    if len(story.fates) > MOST_FATES:
        lines.append(f'  ... and {len(story.fates) - MOST_FATES} more recipients')
    told = _events(story)
    lines += [f'    {text}' for text in told[:MOST_EVENTS]]
    if len(told) > MOST_EVENTS:
        lines.append(f'    ... and {len(told) - MOST_EVENTS} more lines ({json_option} has all of them)')
    return lines


def _who(fate: Fate) -> str:
    if not fate.recipient:
        return ''
    return f"{fate.recipient}{f' (written to {fate.original})' if fate.original else ''}: "


def _next(fate: Fate) -> str:
    if fate.state != 'waiting':
        return ''
    return f'. It waits on {fate.node}' + (f'; next try at {moment(fate.next_try, day=True)}' if fate.next_try else '')


def _events(story: Story) -> list[str]:
    """What happened, a line for each; tries that failed alike are one."""
    found: list[tuple[Line, str, int]] = []
    places: dict[tuple[str, str, str], int] = {}
    for line in story.events:
        text = _words(line)
        if not text:
            continue
        key = (line.node, line.event.queue_id, text)
        if key in places:
            first, _text, count = found[places[key]]
            found[places[key]] = (first, text, count + 1)
        else:
            places[key] = len(found)
            found.append((line, text, 1))
    day = moment(story.begin, day=True)[:10]
    result = []
    for line, text, count in found:
        other_day = moment(line.event.time, day=True)[:10] != day
        result.append(
            f"{moment(line.event.time, other_day)} {line.node}  {text}{f' ({count} times)' if count > 1 else ''}"
        )
    return result


def _verdict(data: t.Mapping[str, str]) -> str:
    signature = '' if data['signed'] == '-' else f", signed as {data['signed']}"
    reason = '' if data['reason'] in ('', '-') else f": {data['reason']}"
    return f"rspamd's verdict is {data['action']}, score {data['score']}{signature}{reason}"


def _words(line: Line) -> str:
    """An event in words, or '' for one that says nothing new."""
    event = line.event
    data = event.data
    if second := mail_log.second_pass(event):
        return f"forward to {data['recipient']} continues as {second}"
    if event.kind == 'arrived' and event.program == 'postfix/forward/smtpd':
        return ''
    if event.kind == 'attempt':
        if data['status'] == 'sent':
            server = f"the relay {data['relay']}" if event.program == 'postfix/relay/smtp' else data['relay']
            # A socket is Dovecot's.
            return f"handed to {'Dovecot' if '[/' in data['relay'] else server} for {data['recipient']}"
        return f"not delivered to {data['recipient']}: {data['answer']}"
    return {
        'arrived': lambda: f"came from {data['client']}, queued as {event.queue_id}",
        'submitted': lambda: (
            f'queued as {event.queue_id}'
            + (f", before that {data['origin']}" if 'origin' in data else ' by a program of this node')
        ),
        'refused': lambda: f"refused {_PORT.sub(']', data['client'])} at {data['where']}",
        'dropped': lambda: f"discarded by a rule: {data['answer']}",
        'withheld': lambda: f"not forwarded to {data['recipient']}, because it is spam and a copy is kept",
        'held': lambda: 'put on hold',
        'released': lambda: 'released from hold',
        'expired': lambda: 'given up after too long in the queue',
        'notified': lambda: f"{data['what']}: queued as {data['child']}",
        'broken': lambda: data['text'],
        'stored': lambda: f"stored for {data['user']} in folder {data['folder']}",
        'failed': lambda: f"not stored for {data['user']}: {data['text']}",
        'forwarded': lambda: f"the filter of {data['user']} sends it on to {data['recipient']}",
        'rejected': lambda: f"the filter of {data['user']} refuses it",
        'discarded': lambda: f"the filter of {data['user']} discards it",
        'repeated': lambda: (
            f"duplicate {data.get('what', 'delivery')} for {data['user']} suppressed"
            + (f": {data['evidence']}" if 'evidence' in data else '')
        ),
        'passed': lambda: f"passed on to the seat of {data['user']} at {data['place']}",
        'verdict': lambda: _verdict(data),
        'note': lambda: data['text'],
    }.get(event.kind, lambda: '')()
