# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Values that were misread in silence, or broke a role later: what people type, and the sentence that has to come of it."""

from __future__ import annotations

import pytest
from sample_inventory import ALL, add, both, change, define, good, sentences

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import ERROR, WARNING
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.senders import check_senders
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.servers import reachable

REAL = {name: f'10.1.1.{number}' for number, name in enumerate(['lb1', 'lb2', 'mail1', 'mail2', 'mail3', 'ops1'], 11)}
TEXT = {'type': 'str'}


def account(**keys):
    """One more account."""
    return add('values.mail_accounts', {'address': 'cora@example.org', **keys})


def alias(address, *destinations, **keys):
    """One more alias."""
    return add('values.mail_aliases', {'address': address, 'destinations': list(destinations), **keys})


def role(value, **option):
    """A role variable with that value."""
    return both(
        change('role_options', {'dovecot_x': option}),
        change('role_values', [{'variable': 'dovecot_x', 'host': '', 'value': value}]),
    )


def real(data):
    """Nodes with addresses that somebody has."""
    for name, address in REAL.items():
        data['hosts'][name].update(mail_address=address, ansible_host=address)


ERRORS = [
    (
        'list with nothing behind it',
        both(define('mail_aliases', ALL), change('values.mail_aliases', 'del')),
        'mail_aliases: it has no value, expected a list; write [] for an empty list, or remove the line.',
    ),
    (
        'such a list of one site',
        change('variants', [{'mail_nameservers': None}]),
        'mail_nameservers: it has no value, expected a list; write [] for an empty list, or remove the line.',
    ),
    (
        'number with nothing behind it',
        role(None, type='int'),
        'dovecot_x: it has no value, expected a whole number; write one, or remove the line for the default.',
    ),
    (
        'word that YAML reads as false',
        role(False, type='str', choices=['off', 'on']),
        'dovecot_x: found false, expected a text; put it in quotes, because YAML reads on, off, yes and no without them as true and false.',
    ),
    (
        'key that YAML reads as false',
        role({False: 'x'}, type='dict', options={'off': TEXT, 'on': TEXT}),
        'dovecot_x: the key false, expected only off and on; put it in quotes, because YAML reads on, off, yes and no without them as true and false.',
    ),
    (
        'choice in a list',
        role(['a', 'c'], type='list', elements='str', choices=['a', 'b']),
        "dovecot_x[1]: found 'c', expected one of a and b; choose one of them.",
    ),
    (
        'text of two lines',
        role('a\nb', type='str'),
        "dovecot_x: found 'a b' with a line end, expected a text of one line; write it without | and >.",
    ),
    (
        'secret with a line end',
        role('hunter2\n', type='str', no_log=True),
        'dovecot_x: found a text with a line end, expected a text of one line; write it without | and >, and encrypt it with `printf %s`, '
        'for `echo` adds a line end.',
    ),
    (
        'password with a line end',
        account(password='hunter2\n'),
        'mail_accounts[2] (cora@example.org).password: found a text with a line end, expected a text of one line, because no mail client can send another one; '
        'write it without | and >, and encrypt it with `printf %s`, for `echo` adds a line end.',
    ),
    # machines
    (
        'ssh to five numbers',
        change('hosts.mail1.ansible_host', '198.51.100.21.1'),
        "ansible_host of mail1: found '198.51.100.21.1', expected an address without prefix length, or a host name; correct it.",
    ),
    (
        'ssh to a network',
        change('hosts.mail1.ansible_host', '198.51.100.21/24'),
        "ansible_host of mail1: found '198.51.100.21/24', expected an address without prefix length, or a host name; write 198.51.100.21.",
    ),
    (
        'loopback name server',
        change('values.mail_nameservers', ['127.0.0.53', '192.0.2.53']),
        "mail_nameservers[0]: found '127.0.0.53', by which each node would ask itself, expected the address of a server in the network; "
        'name the one behind it; `resolvectl dns` shows it where this comes from a resolv.conf.',
    ),
    (
        'time from localhost',
        change('values.mail_ntp_servers', ['localhost']),
        "mail_ntp_servers[0]: found 'localhost', by which each node would ask itself, expected the address of a server in the network; name another one.",
    ),
    (
        'time server of five numbers',
        change('values.mail_ntp_servers', ['192.0.2.123.1']),
        "mail_ntp_servers[0]: found '192.0.2.123.1', expected an address or a host name; correct it.",
    ),
    (
        'name server that belongs to the link',
        change('values.mail_nameservers', ['fe80::1', '192.0.2.53']),
        "mail_nameservers[0]: found 'fe80::1', which is no address of a single machine in every network, expected the address of a server; name another one.",
    ),
    (
        'one name server in two ways',
        change('values.mail_nameservers', ['2001:db8::53', '2001:0db8::53']),
        "mail_nameservers: '2001:db8::53' is there twice, expected each server once; remove one of the two.",
    ),
    (
        'name server at an address of the service',
        change('values.mail_nameservers', ['192.0.2.101', '192.0.2.53']),
        'mail_nameservers: 192.0.2.101 belongs to VIP vip1, which answers no questions about names, expected the address of a server that does; '
        'name another one.',
    ),
    # names
    (
        'node called as the service',
        both(
            change('values.mail_service_name', 'mail1.nodes.example.org'),
            change('values.mail_service_alternative_names', []),
        ),
        "inventory host: 'mail1' is called mail1.nodes.example.org as a node, which is the name of the service too, expected a name of its own; "
        'rename it, or give mail_internal_domain a domain for nodes alone, such as nodes.example.org.',
    ),
    (
        'seat called as an old name of the service',
        change('values.mail_service_alternative_names', ['seat01.nodes.example.org']),
        "mail_seats: 'seat01' is called seat01.nodes.example.org as a node, which is the name of the service too, expected a name of its own; "
        'rename it, or give mail_internal_domain a domain for nodes alone, such as nodes.example.org.',
    ),
    (
        'node called as a mail domain',
        add('values.mail_domains', {'name': 'lb1.nodes.example.org'}),
        "inventory host: 'lb1' is called lb1.nodes.example.org as a node, which is a mail domain too, expected a name of its own; "
        'rename it, or give mail_internal_domain a domain for nodes alone, such as nodes.example.org.',
    ),
    # addresses as programs copy them
    (
        'account with a name',
        account(address='Cora Meier <Cora@example.org>'),
        "mail_accounts[2].address: found 'Cora Meier <Cora@example.org>', expected the address alone; write cora@example.org.",
    ),
    (
        'alias to a link',
        alias('info2@example.org', 'mailto:anna@example.org'),
        "mail_aliases[1].destinations: found 'mailto:anna@example.org', expected the address alone; write anna@example.org.",
    ),
    (
        'catch-all in brackets',
        change('values.mail_domains.1.catch_all', '<anna@example.org>'),
        "mail_domains[1].catch_all: found '<anna@example.org>', expected the address alone; write anna@example.org.",
    ),
    (
        'postmaster with a name',
        change('values.mail_postmaster', 'Anna <anna@example.org>'),
        "mail_postmaster: found 'Anna <anna@example.org>', expected the address alone; write anna@example.org.",
    ),
    # tables of Postfixadmin
    (
        'alias of an account to itself',
        alias('anna@example.org', 'anna@example.org'),
        'mail_aliases[1] (anna@example.org): found the address of an account, expected an address of its own, '
        'because an account gets its mail without an alias; '
        'remove it.',
    ),
    (
        'alias that keeps the mail',
        alias('anna@example.org', 'anna@example.org', 'x@example.com'),
        'mail_aliases[1] (anna@example.org): found the address of an account, expected an address of its own, '
        'because an account gets its mail without an alias; '
        'remove it, and set forward: [x@example.com] at the account.',
    ),
    (
        'alias of a whole domain',
        alias('@example.net', 'anna@example.org'),
        'mail_aliases[1] (@example.net): found a whole domain, expected an alias for one address; '
        'remove it, and set catch_all: anna@example.org at example.net in mail_domains.',
    ),
    (
        'domain that stands for another',
        alias('@example.net', '@example.org'),
        'mail_aliases[1] (@example.net): found a whole domain, expected an alias for one address; remove it, and write one for each address of the domain.',
    ),
    # who reads, and how many
    (
        'postmaster that does not exist',
        change('values.mail_postmaster', 'nobody@example.org'),
        "mail_postmaster: 'nobody@example.org' is neither an account nor an alias, expected an address that receives mail; correct it, or list it.",
    ),
    (
        'fewer accounts expected than there are',
        change('values.mail_expected_accounts', 1),
        'mail_expected_accounts: found 1, expected 2 or more, because so many are in mail_accounts; raise it.',
    ),
]

WARNINGS = [
    (
        'quota in nothing',
        account(quota=5),
        'mail_accounts[2] (cora@example.org).quota: 5 without a unit is a number of bytes, and too little for ordinary mail, '
        'expected a size such as 5GB; write 5MB or 5GB if that is meant.',
    ),
    (
        'quota in megabytes, as other products have it',
        account(quota='2048'),
        'mail_accounts[2] (cora@example.org).quota: 2048 without a unit is a number of bytes, and too little for ordinary mail, '
        'expected a size such as 5GB; write 2048MB or 2048GB if that is meant.',
    ),
    (
        'half a byte',
        account(quota=0.5),
        'mail_accounts[2] (cora@example.org).quota: 0.5 without a unit is less than a byte, which counts as no limit, '
        'expected a size such as 5GB; write 0.5GB if that is meant.',
    ),
    (
        'point between thousands',
        account(quota='5.000MB'),
        'mail_accounts[2] (cora@example.org).quota: 5.000MB is read as 5MB, expected a size without a point between thousands; '
        'write 5000MB, or 5MB if that is meant.',
    ),
    (
        'little with a unit',
        account(quota='5 KB'),
        'mail_accounts[2] (cora@example.org).quota: 5 KB is too little for ordinary mail, expected a size such as 5GB; correct it.',
    ),
    (
        'time server on a node',
        change('values.mail_ntp_servers', ['192.0.2.31', 'ntp.example.org']),
        'mail_ntp_servers: 192.0.2.31 belongs to host ops1, which answers no questions about the time, expected the address of a server that does; '
        'name another one, unless you have set one up there.',
    ),
    (
        'nobody reads for postmaster',
        both(change('values.mail_accounts.0.enabled', False), change('values.mail_domains.1.catch_all', '')),
        'mail_postmaster: it is not set, and the first of mail_domains has no account, expected a recipient for the mail to postmaster@ and abuse@; '
        'set it to an address, or list an account.',
    ),
]


@pytest.mark.parametrize(
    'spoil, sentence', [pytest.param(spoil, sentence, id=name) for name, spoil, sentence in ERRORS]
)
def test_error(spoil, sentence):
    data = good()
    spoil(data)
    assert sentences(data, ERROR) == [sentence]
    assert 'hunter2' not in sentence


@pytest.mark.parametrize(
    'spoil, sentence', [pytest.param(spoil, sentence, id=name) for name, spoil, sentence in WARNINGS]
)
def test_warning(spoil, sentence):
    data = good()
    spoil(data)
    assert (sentences(data, WARNING), sentences(data, ERROR)) == ([sentence], [])


@pytest.mark.parametrize(
    'spoil',
    [
        account(quota='1MB'),
        account(quota=0),
        account(quota='5GB'),
        account(quota=5368709120),
        account(quota='1.5GB'),
        account(password='pa ss\\word'),
        role('', type='str'),
        role('folded\n', type='str'),
        role(None, type='str'),
        role('0', type='str'),
        change('hosts.mail1.ansible_host', 'prod_mail1'),
        change('values.mail_postmaster', 'somebody@example.com'),
        change('values.mail_postmaster', 'office@example.net'),
        change('values.mail_expected_accounts', '20'),
        define('mail_aliases', ALL),
    ],
)
def test_what_is_ordinary_is_left_alone(spoil):
    data = good()
    spoil(data)
    assert (sentences(data, ERROR), sentences(data, WARNING)) == ([], [])


def test_what_may_be_a_machine():
    assert all(
        map(
            reachable,
            ['192.0.2.1', '2001:db8::1', 'fe80::1%eth0', 'mail1', 'mail1.example.org.', '0.de.pool.ntp.org', 'my_host'],
        )
    )
    assert not any(
        map(
            reachable, ['192.0.2', '192.0.2.300', '192.0.2.1/24', '192.0.2.1:22', 'root@mail1', '-mail', '', 'a b', '1']
        )
    )


def test_left_over_from_the_template():
    """Where everything is of the template nothing is said: it is one."""
    data = good()
    real(data)
    found = [text for text in sentences(data, WARNING) if 'from the template' in text]
    assert (
        'mail_nameservers: 192.0.2.53 and 2001:db8::53 are still there from the template, expected what your site has; correct it, or remove it.'
        in found
        and 'mail_service_name: mail.example.org is still there from the template, expected what your site has; correct it, or remove it.'
        in found
    )
    assert {text.partition(':')[0] for text in found} == {
        'mail_accounts',
        'mail_address6',
        'mail_admin_networks',
        'mail_aliases',
        'mail_domains',
        'mail_internal_domain',
        'mail_nameservers',
        'mail_networks',
        'mail_ntp_servers',
        'mail_seats',
        'mail_service_alternative_names',
        'mail_service_name',
        'mail_service_vips',
    }
    assert '$argon2' not in str(found)


def test_what_was_written(tmp_path):
    """YAML and Jinja take it for something else, which only the file shows."""
    file = tmp_path / 'site.yml'
    file.write_text(
        '\n'.join(
            [
                'mail_seats:',
                '  - {name: seat01, vrid: 0101}',
                '  - {name: seat02, vrid: 08, port: 07, mode: "0101"}',
                'dovecot_level: 12:30',
                'postfix_version: 7.10',
                'other: 0644',
                'mail_accounts:',
                '  - {address: anna@example.org, password: "pa{{ss"}',
                '  - {address: ben@example.org, password: !unsafe "pa{{ss"}',
            ]
        ),
        encoding='utf-8',
    )
    data = good()
    define('mail_seats', ALL, f'{file}:1')(data)
    data['role_options'] = {**data['role_options'], 'postfix_version': TEXT}
    data['known'] = {*data['known'], 'postfix_version'}
    data['unreadable'] = [
        {'variable': 'mail_accounts', 'host': 'lb1', 'reason': 'Syntax error in template: unexpected end.'}
    ]
    del data['values']['mail_accounts'], data['values']['mail_aliases'], data['values']['mail_domains'][1]
    assert sentences(data, ERROR) == [
        f'mail_seats[0] (seat01).vrid: 0101 in {file}:2 is read as the octal number 65, expected a number without a zero before it; '
        "write 101, '0101' in quotes for a text, or 65 to leave it as it is.",
        f"dovecot_level: 12:30 in {file}:4 is read as a number to the base of 60, expected a text in quotes; write '12:30'.",
        f"postfix_version: 7.10 in {file}:5 is read as the number 7.1, expected a text in quotes; write '7.10'.",
        f'mail_accounts[0] (anna@example.org).password: found braces in {file}:8 that begin a template and do not end one, expected a text or a template; '
        'write !unsafe before the text if it is meant as it stands, or encrypt it with `ansible-vault encrypt_string`.',
    ]
    assert sentences(data, WARNING) == []


@pytest.mark.parametrize(
    'sender, action, told',
    [
        ('spam@example.com', 'refuse', ''),
        ('example.com', 'refuse', ''),
        ('.example.com', 'accept', ''),
        ('exmaple,com', 'refuse', "'exmaple,com' is no mail domain"),
        ('example', 'refuse', "'example' is no mail domain"),
        ('Example.com', 'refuse', ''),
        ('.B\xfccher.example.', 'refuse', ''),
        ('Known.Example.', 'accept', 'it is refused and accepted'),
        ('@example.com', 'refuse', 'write example.com.'),
        ('*.example.com', 'refuse', 'write .example.com.'),
        ('*@example.com', 'refuse', 'write example.com.'),
        ('known.example', 'refuse', 'it is there twice'),
        ('known.example', 'accept', 'it is refused and accepted'),
    ],
)
def test_senders(sender, action, told):
    found = check_senders(
        'mail_senders', [{'sender': 'known.example', 'action': 'refuse'}, {'sender': sender, 'action': action}]
    )
    assert [told in item['message'] for item in found] == ([True] if told else [])
