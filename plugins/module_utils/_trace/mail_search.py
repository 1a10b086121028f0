# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which messages of this node somebody looks for, and the lines of the log about them. Pure: what reads journal and queue is given.

The journal of a busy node has millions of lines, so journalctl filters them, and each question is one pass over it: first for the words, the latest
line first and no further than needed, then for all lines with the queue ids that were found. Words are text: journalctl takes a regular
expression, so each of their characters is escaped.

Shapes::

    words    {sender, recipient, subject, message_id: str}, those that were given; a message has to have all of them
    waiting  {queue, arrived: s, sender, recipients: {address: reason of the last try or ''}} of a message in the queue
"""

from __future__ import annotations

import collections
import email.errors
import email.header
import itertools
import json
import re
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._trace import mail_log

Read = t.Callable[[str, str], t.Iterator[str]]
Words = t.Mapping[str, str]

# Lines that are returned at most, the latest ones; and of one sender who is refused again and again.
MOST_LINES, MOST_REFUSALS = 3000, 20
# Messages of which a part of the words was seen: a bound for memory, some 20 MB.
MOST_OPEN = 100000
# Seconds by which the clocks of two nodes may differ, and more.
SLACK = 60


def literal(text: str) -> str:
    """A regular expression that finds exactly this text: a backslash takes the meaning from all that is no letter and no digit (pcre2pattern(3))."""
    return ''.join(character if character.isalnum() or ord(character) > 127 else f'\\{character}' for character in text)


def pattern(texts: t.Iterable[str]) -> str:
    """A regular expression that finds any of these texts."""
    return '|'.join(map(literal, texts))


# An encoded word (RFC 2047) without its end.
_CUT = re.compile(r'(=\?[^?\s]+\?([bq])\?)([^?\s]*)\??$', re.I)


def readable(header: str) -> str:
    """A header as people see it. Postfix logs it as it was sent, cut after 200 bytes, and with a question mark for each line end."""
    joined = re.sub(r'\?=\?+\s+=\?', '?= =?', header)
    try:
        return ''.join(
            part if isinstance(part, str) else part.decode(charset or 'ascii', errors='replace')
            for part, charset in email.header.decode_header(_CUT.sub(_closed, joined))
        )
    except (LookupError, ValueError, email.errors.HeaderParseError):
        return header


def _closed(word: re.Match[str]) -> str:
    """What is whole of a word that was cut."""
    text = word[3][: len(word[3]) // 4 * 4] if word[2] in 'bB' else re.sub(r'=.?$', '', word[3])
    return f'{word[1]}{text}?='


def _comparable(text: str) -> str:
    """Without what a log or a keyboard may have changed."""
    return ' '.join(text.replace('?', ' ').casefold().split())


def hits(event: mail_log.Event, words: Words) -> set[str]:
    """Those of the words that a line has, by their names."""
    data = event.data
    header = (data.get('name', '').lower(), data.get('value', '')) if event.kind == 'header' else ('', '')
    found = {
        # In brackets, as the log has them: so <> finds mail without a sender, and <anna@example.org> that address alone.
        'sender': [f"<{data[key]}>" for key in ('sender', 'login') if key in data]
        + [readable(header[1])] * (header[0] == 'from'),
        'recipient': [f"<{data[key]}>" for key in ('recipient', 'original') if key in data],
        'message_id': [data.get('message_id', ''), event.queue_id],
    }
    told = {
        name
        for name, texts in found.items()
        if name in words and any(words[name].lower() in text.lower() for text in texts)
    }
    if (
        'subject' in words
        and header[0] == 'subject'
        and _comparable(words['subject']) in _comparable(readable(header[1]))
    ):
        told.add('subject')
    return told


class Found(t.NamedTuple):
    """What a search for words has found: queue ids, lines of refusals, whether there is more, and whether any subject is in the log."""

    queue_ids: list[str]
    refusals: list[str]
    more: bool
    subjects: bool


def find(lines: t.Iterable[str], words: Words, limit: int) -> Found:
    """Look for messages that have all the words.

    :param lines: lines with any of them, the latest first; no more are read than it takes
    :param limit: how many messages are wanted
    """
    partly: collections.OrderedDict[str, set[str]] = collections.OrderedDict()
    queue_ids: dict[str, None] = {}
    refusals: dict[tuple[str, ...], list[str]] = {}
    subjects = False
    for line in lines:
        event = mail_log.parse(line)
        if event is None or not event.queue_id:
            continue
        subjects = subjects or event.data.get('name', '').lower() == 'subject'
        hit = hits(event, words)
        if not hit or event.queue_id in queue_ids:
            continue
        if event.queue_id == mail_log.NO_QUEUE:
            if len(hit) == len(words) and event.kind == 'refused':
                same = refusals.setdefault(refusal(event), [])
                if len(same) < MOST_REFUSALS:
                    same.append(line)
        else:
            seen = partly.setdefault(event.queue_id, set())
            seen |= hit
            if len(seen) == len(words):
                queue_ids[event.queue_id] = None
                del partly[event.queue_id]
            elif len(partly) > MOST_OPEN:
                partly.popitem(last=False)
        if len(queue_ids) + len(refusals) > limit:
            return Found(list(queue_ids), list(itertools.chain(*refusals.values())), True, subjects)
    return Found(list(queue_ids), list(itertools.chain(*refusals.values())), False, subjects)


def refusal(event: mail_log.Event) -> tuple[str, ...]:
    """What is the same of a message that is refused several times."""
    client = re.sub(r'.*\[(.*?)\].*', r'\1', event.data.get('client', ''))
    return (
        event.data.get('sender', ''),
        event.data.get('recipient', ''),
        client,
        re.sub(r'\d+ s\b', '', event.data['answer']),
    )


def waiting(lines: t.Iterable[str], words: Words, wanted: t.Container[str], limit: int) -> dict[str, dict[str, t.Any]]:
    """What of a queue was found already, or has the words.

    :param lines: of ``postqueue -j``
    :param wanted: queue ids that were found
    :returns: ``{queue id: waiting}``
    """
    found: dict[str, dict[str, t.Any]] = {}
    for line in lines:
        if not line.strip():
            continue
        message = json.loads(line)
        queue_id, recipients = message['queue_id'], message['recipients']
        known = {
            'sender': [f"<{message['sender']}>"],
            'recipient': [f"<{recipient['address']}>" for recipient in recipients],
            'message_id': [queue_id],
        }
        has = bool(words) and all(
            any(word.lower() in text.lower() for text in known.get(name, [])) for name, word in words.items()
        )
        if queue_id in wanted or (has and len(found) <= limit):
            found[queue_id] = {
                'queue': message['queue_name'],
                'arrived': message['arrival_time'],
                'sender': message['sender'],
                'recipients': {recipient['address']: recipient.get('delay_reason', '') for recipient in recipients},
            }
    return found


def begin(queue_ids: t.Iterable[str], since: str) -> str:
    """Since when there are lines about these messages, as journalctl takes it; ``since`` where their ids do not say so."""
    times = [mail_log.arrived(queue_id) for queue_id in queue_ids]
    known = [time for time in times if time is not None]
    return f'@{min(known) - SLACK}' if known and len(known) == len(times) else since


def lines_of(queue_ids: t.Collection[str], since: str, read: Read) -> list[str]:
    """All lines of the log about some messages, the latest MOST_LINES of them."""
    return list(itertools.islice(read(pattern(queue_ids), begin(queue_ids, since)), MOST_LINES)) if queue_ids else []


def _other_passes(lines: t.Iterable[str], known: t.Collection[str]) -> list[str]:
    """The queue ids that these messages have before or after the second pass of a forward."""
    found = set()
    for event in map(mail_log.parse, lines):
        if event and (second := mail_log.second_pass(event)):
            found |= {event.queue_id, second}
    return sorted(found.difference(known))


def look(words: Words, since: str, limit: int, read: Read, queue: t.Callable[[], t.Iterable[str]]) -> dict[str, t.Any]:
    """Find messages by words.

    :param read: called with a regular expression and a time, gives the lines of the journal since then, the latest first
    :param queue: gives the lines of ``postqueue -j``
    :returns: ``{lines, queue_ids, queue: {queue id: waiting}, more: bool, subjects: bool}``
    """
    # A subject may be encoded, so all of them are read.
    texts = [text for name, text in words.items() if name != 'subject'] + ['header Subject:'] * ('subject' in words)
    found = find(read(pattern(texts), since), words, limit)
    there = waiting(queue(), words, set(found.queue_ids), limit)
    queue_ids = list(dict.fromkeys([*found.queue_ids, *there]))
    lines = lines_of(queue_ids, since, read)
    if others := _other_passes(lines, queue_ids):
        queue_ids += others
        lines += lines_of(others, since, read)
        there |= waiting(queue(), {}, others, 0)
    return {
        'lines': found.refusals + lines,
        'queue_ids': queue_ids,
        'queue': there,
        'more': found.more,
        'subjects': found.subjects,
    }


def follow(
    ids: t.Collection[str], known: t.Collection[str], since: str, read: Read, queue: t.Callable[[], t.Iterable[str]]
) -> dict[str, t.Any]:
    """Find what became of messages that came in by any node: deliveries to mailboxes here, and copies that were sent on.

    :param ids: message ids, and sessions of Dovecot
    :param known: queue ids of this node whose lines are there already
    :returns: as :func:`look`
    """
    lines = list(itertools.islice(read(pattern(ids), since), MOST_LINES))
    events = [event for event in map(mail_log.parse, lines) if event]
    copies = {
        event.queue_id: None
        for event in events
        if event.data.get('message_id') in ids and event.kind == 'named' and event.queue_id not in known
    }
    return {
        'lines': lines + lines_of(copies, since, read),
        'queue_ids': list(copies),
        'queue': waiting(queue(), {}, copies, 0) if copies else {},
        'more': False,
        'subjects': False,
    }
