# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lines in the forms that the sources of Postfix and Dovecot print."""

from __future__ import annotations

import pytest

from ansible_collections.mail.ha.plugins.module_utils._trace import mail_log

ID = '4jYxc83mCkzFKVv'
WHO = {'sender': 'a@b.test', 'recipient': 'c@d.test'}
TAIL = 'from=<a@b.test> to=<c@d.test> proto=ESMTP helo=<e>'
OF_BEN = {'user': 'ben@d.test', 'session': 'ABC:T2:P1', 'message_id': '<1@b.test>'}
LINES = [
    (
        'postfix/submission/smtpd',
        f'{ID}: client=unknown[192.0.2.9], sasl_method=PLAIN, sasl_username=anna@d.test',
        'arrived',
        {'client': 'unknown[192.0.2.9]', 'login': 'anna@d.test'},
    ),
    (
        'postfix/pickup',
        f'{ID}: uid=0 from=<root> orig_id=4jYxc82fDXzFKKG',
        'submitted',
        {'sender': 'root', 'origin': '4jYxc82fDXzFKKG'},
    ),
    ('postfix/cleanup', f'{ID}: message-id=<1@b.test>', 'named', {'message_id': '<1@b.test>'}),
    (
        'postfix/qmgr',
        f'{ID}: from=<"x>, size=1"@b.test>, size=261, nrcpt=1 (queue active)',
        'queued',
        {'sender': '"x>, size=1"@b.test', 'size': '261'},
    ),
    ('postfix/qmgr', f'{ID}: from=<>, status=expired, returned to sender', 'expired', {'sender': ''}),
    ('postfix/qmgr', f'{ID}: removed', 'removed', {}),
    ('postfix/postsuper', f'{ID}: placed on hold', 'held', {}),
    (
        'postfix/bounce',
        f'{ID}: sender non-delivery notification: 4jYxc82fDXzFKKG',
        'notified',
        {'what': 'sender non-delivery notification', 'child': '4jYxc82fDXzFKKG'},
    ),
    (
        'postfix/smtp',
        f'{ID}: to=<c@d.test>, orig_to=<e@d.test>, relay=mx.d.test[198.51.100.1]:25, conn_use=2, delay=1.2, delays=0.1/0/0.5/0.6, '
        'dsn=2.0.0, status=sent (250 2.0.0 Ok: queued as 4A (x))',
        'attempt',
        {
            'recipient': 'c@d.test',
            'original': 'e@d.test',
            'relay': 'mx.d.test[198.51.100.1]:25',
            'status': 'sent',
            'answer': '250 2.0.0 Ok: queued as 4A (x)',
        },
    ),
    (
        'postfix/smtp',
        '3F2A1B77: to=<c@d.test>, relay=none, delay=30, delays=0/0/30/0, dsn=4.4.1, status=deferred (connect to mx: timed out)',
        'attempt',
        {'recipient': 'c@d.test', 'relay': 'none', 'status': 'deferred', 'answer': 'connect to mx: timed out'},
    ),
    (
        'postfix/smtpd',
        f'NOQUEUE: reject: RCPT from b.test[192.0.2.9]: 550 5.1.1 <c@d.test>: Recipient address rejected: User unknown; {TAIL}',
        'refused',
        {
            'where': 'RCPT',
            'client': 'b.test[192.0.2.9]',
            'answer': '550 5.1.1 <c@d.test>: Recipient address rejected: User unknown',
            **WHO,
        },
    ),
    (
        'postfix/smtpd',
        'NOQUEUE: reject: MAIL from b.test[192.0.2.9]: 552 5.3.4 Message size exceeds fixed limit; from=<a@b.test> proto=ESMTP helo=<e>',
        'refused',
        {
            'where': 'MAIL',
            'client': 'b.test[192.0.2.9]',
            'answer': '552 5.3.4 Message size exceeds fixed limit',
            'sender': 'a@b.test',
        },
    ),
    (
        'postfix/postscreen',
        'NOQUEUE: reject: RCPT from [192.0.2.9]:4444: 550 5.7.1 Service unavailable; client [192.0.2.9] blocked using x; '
        'from=<a@b.test>, to=<c@d.test>, proto=ESMTP, helo=<e>',
        'refused',
        {
            'where': 'RCPT',
            'client': '[192.0.2.9]:4444',
            'answer': '550 5.7.1 Service unavailable; client [192.0.2.9] blocked using x',
            **WHO,
        },
    ),
    (
        'postfix/cleanup',
        f'{ID}: milter-reject: END-OF-MESSAGE from b.test[192.0.2.9]: 5.7.1 Spam; {TAIL}',
        'refused',
        {'where': 'END-OF-MESSAGE', 'client': 'b.test[192.0.2.9]', 'answer': '5.7.1 Spam', **WHO},
    ),
    (
        'postfix/cleanup',
        f'{ID}: reject: header Subject: evil from b.test[192.0.2.9]; {TAIL}: 5.7.1 not here',
        'refused',
        {'where': 'header Subject', 'client': 'b.test[192.0.2.9]', 'answer': '5.7.1 not here', **WHO},
    ),
    (
        'postfix/cleanup',
        f'{ID}: warning: header Subject: news from us from b.test[192.0.2.9]; {TAIL}',
        'header',
        {'name': 'Subject', 'value': 'news from us', **WHO},
    ),
    (
        'postfix/smtpd',
        f'{ID}: lost connection after DATA (5 bytes) from b.test[192.0.2.9]',
        'broken',
        {'text': 'lost connection after DATA (5 bytes) from b.test[192.0.2.9]'},
    ),
    (
        'postfix/cleanup',
        f'warning: {ID}: queue file size limit exceeded',
        'note',
        {'text': 'queue file size limit exceeded'},
    ),
    (
        'dovecot',
        "lmtp(ben@d.test)<12><ABC:T2:P1>: sieve: msgid=<1@b.test>: fileinto action: stored mail into mailbox 'Junk/a'",
        'stored',
        {**OF_BEN, 'folder': 'Junk/a'},
    ),
    (
        'dovecot',
        'lmtp(ben@d.test)<12><ABC:T2:P1>: msgid=<1@b.test>: saved mail to INBOX',
        'stored',
        {**OF_BEN, 'folder': 'INBOX'},
    ),
    (
        'dovecot',
        "lmtp(ben@d.test)<12><ABC:T2:P1>: Error: sieve: msgid=<1@b.test>: failed to store into mailbox 'INBOX': Mailbox is full",
        'failed',
        {**OF_BEN, 'folder': 'INBOX', 'text': 'Mailbox is full'},
    ),
    (
        'dovecot',
        'lmtp(ben@d.test)<12><ABC:T2:P1>: sieve: redirect action: msgid=<1@b.test>: forwarded to <x@y.test>',
        'forwarded',
        {**OF_BEN, 'recipient': 'x@y.test'},
    ),
    (
        'dovecot',
        'lmtp(ben@d.test)<12><ABC:T2:P1>: sieve: msgid=<1@b.test>: reject action: rejected message from <a@b.test> (reject)',
        'rejected',
        OF_BEN,
    ),
    (
        'dovecot',
        'lmtp(12): rcpt ben@d.test: <ABC:T2>: Failed to send message to <ben@d.test> at 10.0.0.9:2424: 451 4.3.0 no (1/1 at 9 ms)',
        'failed',
        {
            'session': 'ABC:T2',
            'user': 'ben@d.test',
            'place': '10.0.0.9:2424',
            'answer': '451 4.3.0 no',
            'folder': '',
            'text': '451 4.3.0 no',
        },
    ),
    (
        'delivered-already',
        f'ben@d.test: delivered before, and not stored again: from b.test by mail1.test (Postfix) with ESMTP id {ID} for <ben@d.test>; Mon',
        'repeated',
        {'user': 'ben@d.test'},
    ),
]


@pytest.mark.parametrize(
    'program, text, kind, data',
    LINES,
    ids=[f'{number}-{kind}' for number, (_program, _text, kind, _data) in enumerate(LINES)],
)
def test_a_line_is_understood(program, text, kind, data):
    event = mail_log.parse(f'1795557720.104522 {program}[811]: {text}\n')
    assert (event.time, event.program, event.kind, event.data) == (1795557720.104522, program, kind, data)
    assert event.queue_id == (
        ''
        if program == 'dovecot'
        else 'NOQUEUE'
        if text.startswith('NOQUEUE')
        else '3F2A1B77'
        if text.startswith('3F')
        else ID
    )


@pytest.mark.parametrize(
    'text',
    [
        'postfix/smtpd[1]: connect from unknown[192.0.2.9]',
        'postfix/anvil[1]: statistics: max connection rate 1/60s',
        'dovecot[1]: imap-login: Login: user=<ben@d.test>',
        'dovecot[1]: imap(ben@d.test)<1><x>: Disconnected',
        '-- Boot 77 --',
        '',
    ],
)
def test_a_line_about_no_message(text):
    assert mail_log.parse(f'1.5 {text}') is None
