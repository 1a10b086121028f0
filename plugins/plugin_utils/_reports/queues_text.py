# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What waits in the queues of all mailservers, for people. Pure functions."""

from __future__ import annotations

import typing as t

Answer = t.Mapping[str, t.Any]


def duration(seconds: float) -> str:
    """``3 d 4 h``, ``2 h 5 min``, ``3 min`` or ``42 s``."""
    minutes, hours, days = int(seconds) // 60, int(seconds) // 3600, int(seconds) // 86400
    if days:
        return f'{days} d {hours % 24} h'
    if hours:
        return f'{hours} h {minutes % 60} min'
    return f'{minutes} min' if minutes else f'{int(seconds)} s'


def screen(answers: t.Mapping[str, Answer], missing: t.Mapping[str, str]) -> str:
    """A paragraph for each node.

    :param answers: ``{node: what postfix_queue_info returned}``. :param missing: ``{node: why it did not answer}``
    """
    lines: list[str] = []
    for node, answer in answers.items():
        lines += _node(node, answer)
    lines += [f'{node}: not seen, {reason}' for node, reason in missing.items()]
    total = sum(answer.get('queued', 0) for answer in answers.values())
    unseen = len(missing) + sum('queued' not in answer for answer in answers.values())
    lines += [
        '',
        f"{total} {'message waits' if total == 1 else 'messages wait'} in all"
        + (f', not counting {unseen} of {len(answers) + len(missing)} nodes' if unseen else '')
        + ('. mail.ha.trace_message -e recipient=DOMAIN shows each of them.' if total else '.'),
    ]
    return '\n'.join(lines)


def _node(node: str, answer: Answer) -> list[str]:
    problems = [f'  ! {problem}' for problem in answer['problems']]
    if 'queued' not in answer:
        return [f'{node}: its queue is not known', *problems]
    queues = {name: queue for name, queue in answer['queues'].items() if queue['messages']}
    if not queues:
        return [f'{node}: nothing waits', *problems]
    counts = ', '.join(f"{name} {queue['messages']}" for name, queue in queues.items())
    oldest = max(queue['oldest'] for queue in queues.values())
    lines = [
        f"{node}: {answer['queued']} {'message' if answer['queued'] == 1 else 'messages'}, the oldest for {duration(oldest)} "
        f'({counts})'
    ]
    for entry in answer['destinations']:
        lines.append(
            f"  {entry['recipients']} for {entry['domain'] or 'local users'}, the oldest for {duration(entry['oldest'])}: "
            f"{entry['reason'] or 'no delivery has failed since it was last taken up'}"
        )
    further = answer['destinations_total'] - len(answer['destinations'])
    if further > 0:
        lines.append(
            f"  ... and {further} more destinations (-e show_queues_destinations={answer['destinations_total']})"
        )
    return lines + problems
