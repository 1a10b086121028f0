# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Three mailservers that carry made-up messages and log them as Postfix and Dovecot do, for tests of those who read the log."""

from __future__ import annotations

import json
import re

from ansible_collections.mail.ha.plugins.module_utils._trace import mail_log, mail_search
from ansible_collections.mail.ha.plugins.plugin_utils._reports import mail_story

NODES = ('mail1', 'mail2', 'mail3')
DOVECOT = 'mail1.nodes.test[/run/dovecot/lmtp-postfix]'
ROUTES = (
    'mailbox',
    'folder',
    'seat elsewhere',
    'late',
    'waiting',
    'bounced',
    'outside',
    'forwarded',
    'discarded',
    'refused',
    'greylisted',
    'broken off',
)
# What becomes of a message on each way, for its recipient.
STATES = {
    'mailbox': 'delivered',
    'folder': 'delivered',
    'seat elsewhere': 'delivered',
    'late': 'delivered',
    'waiting': 'waiting',
    'bounced': 'returned',
    'outside': 'sent on',
    'forwarded': 'sent on',
    'discarded': 'discarded',
    'refused': 'refused',
    'greylisted': 'refused',
    'broken off': 'broken off',
}


class World:
    """The nodes, with what they have logged and what waits in their queues."""

    def __init__(self, draw):
        self.draw, self.now = draw, 1795557720.0
        self.log = {node: [] for node in NODES}
        self.queue = {node: [] for node in NODES}
        self.sent = []

    def write(self, node, program, text, later=0.01):
        self.now += self.draw.random() * later
        self.log[node].append(f'{self.now:.6f} {program}[{self.draw.randint(2, 99999)}]: {text}\n')

    def queue_id(self):
        """A long one, of this very moment (mail_queue.h)."""
        seconds, digits = int(self.now), ''
        while seconds:
            seconds, digit = divmod(seconds, 52)
            digits = mail_log._DIGITS[digit] + digits
        file = ''.join(self.draw.choice(mail_log._DIGITS[:-1]) for _digit in range(5))
        return digits + ''.join(self.draw.choice(mail_log._DIGITS) for _digit in range(4)) + 'z' + file

    def address(self, domain):
        """Now and then one that looks like something else in the log."""
        name = self.draw.choice(
            ['anna', 'ben.b', 'o\'hara', 'x+tag', '"a, b"', 'a=b', '100%', 'news(de)', 'no.reply*', 'c|d', '$x']
        )
        return f'{name}{self.draw.randint(1, 999)}@{domain}'

    def message(self, route, named=True):
        """Carry a message; returns ``{sender, recipient, subject, message_id, route}``."""
        draw, node = self.draw, self.draw.choice(NODES)
        self.now += draw.random() * 600
        sender, recipient = self.address('example.com'), self.address('alpha.test')
        message_id = f'<{draw.getrandbits(60):x}$a.b@[192.0.2.9]>' if named else ''
        subject = f'Angebot {draw.randint(100, 999)} (neu) [*]'
        made = {'sender': sender, 'recipient': recipient, 'subject': subject, 'message_id': message_id, 'route': route}
        self.sent.append(made)
        tail = f'from=<{sender}> to=<{recipient}> proto=ESMTP helo=<mx.example.com>'
        if route in ('refused', 'greylisted'):
            code = '550 5.1.1' if route == 'refused' else '450 4.1.1'
            for _again in range(draw.randint(1, 3)):
                self.write(
                    node,
                    'postfix/smtpd',
                    f'NOQUEUE: reject: RCPT from mx.example.com[192.0.2.9]: {code} <{recipient}>: Recipient address rejected: '
                    f'User unknown; {tail}',
                    60,
                )
            return made
        queue_id = self.queue_id()
        self.write(node, 'postfix/smtpd', f'{queue_id}: client=mx.example.com[192.0.2.9]')
        self.write(
            node,
            'postfix/cleanup',
            f'{queue_id}: info: header Subject: {subject} from mx.example.com[192.0.2.9]; {tail}',
        )
        self.write(node, 'postfix/cleanup', f'{queue_id}: message-id={message_id or "<>"}')
        if route == 'broken off':
            self.write(
                node,
                'postfix/smtpd',
                f'{queue_id}: lost connection after DATA (5120 bytes) from mx.example.com[192.0.2.9]',
            )
            return made
        self.write(
            node,
            'postfix/qmgr',
            f'{queue_id}: from=<{sender}>, size={draw.randint(500, 99999)}, nrcpt=1 (queue active)',
        )
        self.carry(node, queue_id, made)
        return made

    def attempt(self, place, recipient, status, answer, relay=DOVECOT):
        node, queue_id = place
        self.write(
            node,
            f"postfix/{'lmtp' if relay == DOVECOT else 'smtp'}",
            f'{queue_id}: to=<{recipient}>, relay={relay}, delay=0.1, delays=0/0/0/0.1, '
            f"dsn={'2.0.0' if status == 'sent' else '4.3.0'}, status={status} ({answer})",
        )

    def carry(self, node, queue_id, made):
        """From the queue to wherever the route leads."""
        draw, route, recipient = self.draw, made['route'], made['recipient']
        late = f'host {DOVECOT} said: 451 4.3.0 Temporary internal error (in reply to RCPT TO command)'
        if route in ('late', 'waiting'):
            for _again in range(draw.randint(1, 4)):
                self.attempt((node, queue_id), recipient, 'deferred', late)
                self.now += 300
        if route == 'waiting':
            self.queue[node].append(
                json.dumps(
                    {
                        'queue_name': 'deferred',
                        'queue_id': queue_id,
                        'arrival_time': int(self.now),
                        'message_size': 9,
                        'sender': made['sender'],
                        'recipients': [{'address': recipient, 'delay_reason': late}],
                    }
                )
                + '\n'
            )
            return
        if route == 'bounced':
            self.attempt(
                (node, queue_id),
                recipient,
                'bounced',
                'host mx said: 550 5.1.1 no such user',
                'mx.example.net[198.51.100.1]:25',
            )
            self.write(node, 'postfix/bounce', f'{queue_id}: sender non-delivery notification: {self.queue_id()}')
        elif route == 'outside':
            self.attempt(
                (node, queue_id), recipient, 'sent', '250 2.0.0 Ok: queued as 4ABC', 'mx.example.net[198.51.100.1]:25'
            )
        else:
            self.deliver(node, queue_id, made)
        self.write(node, 'postfix/qmgr', f'{queue_id}: removed')

    def deliver(self, node, queue_id, made):
        """To Dovecot, which stores it here or at the node with the seat, where the user's filter may do something else with it."""
        draw, route, recipient = self.draw, made['route'], made['recipient']
        # One connection of Postfix carries many messages.
        session = f'{draw.getrandbits(50):x}' + draw.choice(['', ':T2', ':T37'])
        seat = (
            draw.choice([name for name in NODES if name != node])
            if route == 'seat elsewhere' or draw.random() < 0.5
            else node
        )
        there = f'{session}:P1' if seat != node else session
        msgid = made['message_id'] or 'unspecified'
        said = {
            'folder': "fileinto action: stored mail into mailbox 'Shops/Müller'",
            'forwarded': 'redirect action: forwarded to <home@example.net>',
            'discarded': 'Marked message to be discarded if not explicitly delivered (discard action)',
        }.get(route, "stored mail into mailbox 'INBOX'")
        self.write(seat, 'dovecot', f'lmtp({recipient})<77><{there}>: sieve: msgid={msgid}: {said}')
        if seat != node:
            self.write(
                node,
                'dovecot',
                f'lmtp(88): rcpt {recipient}: <{session}>: Sent message to <{recipient}> at 10.0.0.9:2424: '
                f'250 2.0.0 <{recipient}> {there} Saved (1/1 at 20 ms)',
            )
        self.attempt((node, queue_id), recipient, 'sent', f'250 2.0.0 <{recipient}> {session} Saved')
        if route == 'forwarded' and made['message_id']:
            copy = self.queue_id()
            self.write(seat, 'postfix/pickup', f'{copy}: uid=5000 from=<{recipient}>')
            self.write(seat, 'postfix/cleanup', f"{copy}: message-id={made['message_id']}")
            self.attempt(
                (seat, copy),
                'home@example.net',
                'sent',
                '250 2.0.0 Ok: queued as 77',
                'mx.example.net[198.51.100.1]:25',
            )

    def noise(self):
        """What else is in a log."""
        node = self.draw.choice(NODES)
        for program, text in (
            ('postfix/smtpd', 'connect from unknown[192.0.2.7]'),
            ('dovecot', 'imap-login: Login: user=<anna1@alpha.test>, method=PLAIN'),
            ('postfix/anvil', 'statistics: max connection rate 1/60s for (smtp:192.0.2.7)'),
        ):
            self.write(node, program, text)

    def reader(self, node):
        """Reads the log of a node as mail_journal does, but with Python's regular expressions."""

        def read(pattern, since):
            assert since == 'yesterday' or since.startswith('@')
            begin = float(since[1:]) if since.startswith('@') else 0
            form = re.compile(pattern, re.I)
            for line in reversed(self.log[node]):
                if float(line.split()[0]) >= begin and form.search(line.partition(']: ')[2]):
                    yield line

        return read

    def search(self, words, limit=20):
        """What trace-message.yml does: ask all nodes, and then all of them for what was found; ``{node: [answer]}``."""
        first = {
            node: mail_search.look(words, 'yesterday', limit, self.reader(node), lambda node=node: self.queue[node])
            for node in NODES
        }
        question = mail_story.question(first)
        if not question['ids']:
            return {node: [answer] for node, answer in first.items()}
        return {
            node: [
                answer,
                mail_search.follow(
                    question['ids'],
                    answer['queue_ids'],
                    question['since'],
                    self.reader(node),
                    lambda node=node: self.queue[node],
                ),
            ]
            for node, answer in first.items()
        }
