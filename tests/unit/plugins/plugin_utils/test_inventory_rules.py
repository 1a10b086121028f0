# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""A good inventory, one thing spoilt in each case, and the sentence that has to come of it."""

from __future__ import annotations

import pytest
from sample_inventory import ALL, add, both, change, define, good, regroup, sentences
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import ERROR, WARNING, enumerate_names, show
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.rules import check_inventory


def new_host(name, groups, **variables):
    """Add a host."""
    def apply(data):
        data['hosts'][name] = {'groups': groups, **variables}
        for group in groups:
            data['groups'].setdefault(group, []).append(name)
    return apply


def override(name, hosts=(), differing=(), settable=False, origins=('group_vars/all/x.yml:2',), inputs=('mail_seats', 'the groups of the inventory')):
    """Let the inventory set what the playbooks set too, for everybody unless for some hosts."""
    return change('overrides', [{'variable': name, 'everywhere': not hosts, 'hosts': list(hosts), 'origins': list(origins), 'settable': settable,
                                 'inputs': list(inputs), 'in_playbooks': 'playbooks/services.yml:3', 'differing': list(differing)}])


# id, change, the sentence
ERRORS = [
    # unknown and misspelt variables
    ('misspelt site variable', define('mail_service_nmae', ALL, 'group_vars/all/site.yml:4'),
     "mail_service_nmae: set for every host in group_vars/all/site.yml:4, but nothing reads a variable of this name, "
     "expected mail_service_name; rename it to mail_service_name, or remove it."),
    ('misspelt role variable', define('postfix_message_size_limt', ['mail1', 'mail2']),
     'postfix_message_size_limt: set for mail1 and mail2, but nothing reads a variable of this name, '
     'expected postfix_message_size_limit; rename it to postfix_message_size_limit, or remove it.'),
    ('unknown variable like nothing', define('dovecot_xyz', ['mail1']),
     "dovecot_xyz: set for mail1, but nothing reads a variable of this name, expected a name from the tables in the roles' README files; "
     'correct the name, or remove it.'),
    ('unknown lab variable', define('lab_nam', ALL),
     'lab_nam: set for every host, but nothing reads a variable of this name, expected lab_name; rename it to lab_name, or remove it.'),
    # values as such
    ('site variable not set', change('values.mail_service_name', 'del'),
     'mail_service_name: it is not set, expected a text; '
     'set it in group_vars/all of the inventory: Name of the service, as in mail.example.org.'),
    ('site variable differs between hosts', change('differing.mail_seats', ['lb1', 'mail2']),
     'mail_seats: lb1 and mail2 see different values, expected one value for the whole site; set it once, in group_vars/all of the inventory.'),
    ('template that fails', change('unreadable', [{'variable': 'mail_address', 'host': 'lb1', 'reason': "'x' is undefined"}]),
     "mail_address of lb1: its template fails ('x' is undefined), expected a template of defined variables; "
     'correct the template or define what it uses.'),
    ('list written as a text', change('values.mail_admin_networks', '198.51.100.0/24'),
     "mail_admin_networks: found '198.51.100.0/24', expected a list; write a list."),
    ('entry written as a text', change('values.mail_seats.0', 'seat01'),
     "mail_seats[0]: found 'seat01', expected a mapping with name, address and vrid; write a mapping with name, address and vrid."),
    ('misspelt key', change('values.mail_seats.0.vird', 101),
     "mail_seats[0] (seat01): unknown key 'vird', expected only name, address, vrid, holders and further_copies; rename it to 'vrid', or remove it."),
    ('missing key', change('values.mail_service_vips.0.vrid', 'del'),
     "mail_service_vips[0] (vip1): key 'vrid' is missing, expected a whole number; add 'vrid': The VRRP number."),
    ('key of a wrong type', change('values.mail_seats.0.vrid', 'many'),
     "mail_seats[0] (seat01).vrid: found 'many', expected a whole number; write a whole number."),
    ('no boolean', change('values.mail_allow_single_points', 'maybe'),
     "mail_allow_single_points: found 'maybe', expected true or false; write true or false."),
    ('role variable of a wrong type', change('role_values', [{'variable': 'postfix_message_size_limit', 'host': '', 'value': '50MB'}]),
     "postfix_message_size_limit: found '50MB', expected a whole number; write a whole number."),
    ('role variable with no such choice', change('role_values', [{'variable': 'dovecot_level', 'host': 'mail1', 'value': 'middle'}]),
     "dovecot_level of mail1: found 'middle', expected one of low and high; choose one of them."),
    ('secret of a wrong type is not shown', change('role_values', [{'variable': 'postfix_relay_password', 'host': '', 'value': 's3cret'}]),
     'postfix_relay_password: found a value of another type, expected a whole number; write a whole number.'),
    # objectives and timers
    ('misspelt objective', change('values.mail_objectives', {'rto': {'directory_wirte': 40}}),
     "mail_objectives.rto: unknown key 'directory_wirte', expected only smtp and directory_write; rename it to 'directory_write', or remove it."),
    ('objective that is no number', change('values.mail_objectives', {'rto': {'smtp': 'soon'}}),
     "mail_objectives.rto.smtp: found 'soon', expected a number; write a number."),
    ('objective that cannot be met', change('values.mail_objectives', {'rto': {'directory_write': 5}}),
     'mail_objectives.rto.directory_write: 5 s asked, but postgresql-leader-cut takes 8.5 s with the tightest timers, of which '
     'postgresql_fence_timeout alone is 3 s (the leader answers no replica; no less than 3 s), expected 8.5 s or more; ask for that much.'),
    ('copies with nobody to keep them', both(change('values.mail_objectives', {'rpo': {'queue': '0'}}), regroup(mailservers=['mail1', 'mail2'])),
     'mail_objectives.rpo.queue: 0 s asked, but with two mailservers no mail is accepted while one of them is down, expected three mailservers, or a number '
     'of seconds; add one, or write how much mail may be without a copy, such as 3600.'),
    ('timer set by hand', override('keepalived_advert_interval', ['lb1', 'lb2'], inputs=['mail_objectives']),
     'keepalived_advert_interval: set for lb1 and lb2 in group_vars/all/x.yml:2, expected no value, because it is derived from mail_objectives; '
     'remove it, and change that instead.'),
    ('secret that cannot be read', change('closed_secret', "'/secrets/x' is empty, expected a secret; restore it."),
     "'/secrets/x' is empty, expected a secret; restore it."),
    # what the playbooks set
    ('derived variable', override('postfix_seats'),
     'postfix_seats: set in group_vars/all/x.yml:2, expected no value, because it is derived from mail_seats and the groups of the inventory; '
     'remove it, and change that instead.'),
    ('fact of the playbooks', override('mail_ports', inputs=()),
     'mail_ports: set in group_vars/all/x.yml:2, expected no value, because it is the same at every site; '
     'remove it, and see playbooks/services.yml:3 for what a site may set.'),
    ('derived variable of an inventory without files', override('postfix_seats', origins=[]),
     'postfix_seats: set for the whole site, expected no value, because it is derived from mail_seats and the groups of the inventory; '
     'remove it, and change that instead.'),
    ('setting that Ansible ignores', both(override('postfix_helo_name', settable=True), change('precedence', ['all_inventory', 'all_plugins_play'])),
     'ansible.cfg: /etc/ansible/ansible.cfg is in force, with which postfix_helo_name in group_vars/all/x.yml:2 is ignored, expected that of the '
     'playbooks; start from the directory that contains it, or copy its line precedence into yours.'),
    # names
    ('service name without a domain', change('values.mail_service_name', 'mail'),
     "mail_service_name: found 'mail', expected a full host name in lower case such as mail.example.org; "
     'correct it (is no mail domain: it needs at least two labels, as in example.org).'),
    ('alternative name in capitals', change('values.mail_service_alternative_names', ['IMAP.example.org']),
     "mail_service_alternative_names[0]: found 'IMAP.example.org', expected a full host name in lower case such as mail.example.org; "
     'correct it (must be in lower case: imap.example.org).'),
    ('alternative name is the service name', add('values.mail_service_alternative_names', 'mail.example.org'),
     "mail_service_alternative_names: 'mail.example.org' is there twice or is mail_service_name itself, expected additional names only; "
     'remove it from the list.'),
    ('internal domain with an underscore', change('values.mail_internal_domain', 'my_nodes.example.org'),
     "mail_internal_domain: found 'my_nodes.example.org', expected a full host name in lower case such as mail.example.org; "
     "correct it (is no domain: the label 'my_nodes' may hold letters, digits and inner hyphens only)."),
    ('host name with an underscore', new_host('mail_4', ['site_a', 'monitors'], mail_address='192.0.2.24'),
     "inventory host: the name 'mail_4', expected letters a-z, digits and inner hyphens, at most 63 of them (it becomes a host name); "
     "rename it, for instance to 'mail-4'."),
    ('seat named like a host', change('values.mail_seats.0.name', 'mail1'),
     "mail_seats: the name 'mail1' is used 2 times (inventory host and mail_seats), expected a name of its own for every host, seat and VIP; "
     'rename all but one of them.'),
    ('seat twice', change('values.mail_seats.1.name', 'seat01'),
     "mail_seats: the name 'seat01' is used 2 times (mail_seats), expected a name of its own for every host, seat and VIP; "
     'rename all but one of them.'),
    ('secrets in a relative directory', change('values.mail_secrets_dir', 'secrets'),
     "mail_secrets_dir: found 'secrets', expected an absolute path; "
     'write "{{ inventory_dir }}/secrets" for a directory beside the hosts file.'),
    # networks and addresses
    ('network without prefix length', change('values.mail_networks.0.cidr', '198.51.100.0'),
     "mail_networks[0] (management): found '198.51.100.0', expected a network such as 192.0.2.0/24 or 2001:db8::/64; "
     'write the network with its prefix length.'),
    ('network with host bits', change('values.mail_networks.0.cidr', '198.51.100.7/24'),
     "mail_networks[0] (management): '198.51.100.7/24' has host bits set, expected the address of the network; write 198.51.100.0/24."),
    ('overlapping networks', add('values.mail_networks', {'name': 'wan', 'cidr': '192.0.2.128/25'}),
     "mail_networks[3] (wan): '192.0.2.128/25' overlaps '192.0.2.0/24' of 'dmz', expected networks that share no address; "
     'correct the prefix length or the address of one of the two.'),
    ('overlapping IPv6 networks', add('values.mail_networks', {'name': 'wan', 'cidr': '2001:db8::/48'}),
     "mail_networks[3] (wan): '2001:db8::/48' overlaps '2001:db8::/64' of 'dmz', expected networks that share no address; "
     'correct the prefix length or the address of one of the two.'),
    ('no admin network', change('values.mail_admin_networks', []),
     'mail_admin_networks: the list is empty, expected the networks from which ssh is allowed; '
     'add the network of this control node, or the host firewall locks you out.'),
    ('admin network is no network', change('values.mail_admin_networks', ['office']),
     "mail_admin_networks[0]: found 'office', expected a network such as 192.0.2.0/24 or 2001:db8::/64; "
     'write the network with its prefix length.'),
    ('host without address', change('hosts.mail2.mail_address', 'del'),
     "mail_address of mail2: it is not set, expected the node's own address in a service network; set it beside the host in the hosts file."),
    ('address with prefix length', change('hosts.mail2.mail_address', '192.0.2.22/24'),
     "mail_address of mail2: found '192.0.2.22/24', expected an IPv4 or IPv6 address without prefix length; write the address alone."),
    ('IPv4 address as mail_address6', change('hosts.mail2.mail_address6', '192.0.2.22'),
     "mail_address6 of mail2: found '192.0.2.22', expected an IPv6 address without prefix length; write the address alone."),
    ('address in no network', change('hosts.mail2.mail_address', '203.0.113.22'),
     'mail_address of mail2: 203.0.113.22 is in none of mail_networks, '
     'expected an address in 198.51.100.0/24 (management), 192.0.2.0/24 (dmz) and 2001:db8::/64 (dmz); '
     'correct the address, or add its network to mail_networks.'),
    ('broadcast address', change('hosts.ops1.mail_address', '192.0.2.255'),
     "mail_address of ops1: 192.0.2.255 is the network or broadcast address of 'dmz' (192.0.2.0/24), expected an address that a host can have; "
     'choose another one.'),
    ('two hosts with one address', change('hosts.mail2.mail_address', '192.0.2.21'),
     'mail_address: 192.0.2.21 belongs to host mail1 and host mail2, expected an address of its own for each; give host mail2 another address.'),
    ('two hosts with one management address', change('hosts.lb2.ansible_host', '198.51.100.11'),
     'ansible_host: 198.51.100.11 belongs to host lb1 and host lb2, expected an address of its own for each; give host lb2 another address.'),
    ('one IPv6 address written in two ways', change('hosts.lb2.mail_address6', '2001:0db8:0::0011'),
     'mail_address6: 2001:db8::11 belongs to host lb1 and host lb2, expected an address of its own for each; give host lb2 another address.'),
    ('VIP is the address of a host', change('values.mail_service_vips.0.address', '192.0.2.11'),
     'mail_service_vips: 192.0.2.11 belongs to host lb1 and VIP vip1, expected an address of its own for each; give VIP vip1 another address.'),
    ('seat has the address of a VIP', change('values.mail_seats.0.address', '192.0.2.101'),
     'mail_seats: 192.0.2.101 belongs to VIP vip1 and seat seat01, expected an address of its own for each; give seat seat01 another address.'),
    ('VIP is no address', change('values.mail_service_vips.0.address', 'vip1.example.org'),
     "mail_service_vips (vip1).address: found 'vip1.example.org', expected an IPv4 or IPv6 address without prefix length; write the address alone."),
    ('VIP outside of all networks', change('values.mail_service_vips.0.address', '203.0.113.101'),
     'mail_service_vips (vip1): 203.0.113.101 is in none of mail_networks, '
     'expected an address in 198.51.100.0/24 (management), 192.0.2.0/24 (dmz) and 2001:db8::/64 (dmz); '
     'correct the address, or add its network to mail_networks.'),
    ('seat in another network', change('values.mail_seats.0.address', '198.51.100.201'),
     "mail_seats (seat01): 198.51.100.201 is in network 'management', without mail1, mail2 and mail3, "
     'expected an address of all mailservers there as well, because VRRP moves addresses within one network only; '
     'correct the address, or that of the hosts.'),
    ('IPv6 seat, mailserver without an IPv6 address', both(change('values.mail_seats.0.address', '2001:db8::201'), change('hosts.mail2.mail_address6', None)),
     'mail_seats (seat01): 2001:db8::201 is an IPv6 address, and mail2 has none, '
     'expected an IPv6 address of all mailservers, because VRRP speaks the family of what it moves; set mail_address6 in the hosts file.'),
    ('seat is the network address', change('values.mail_seats.0.address', '192.0.2.0'),
     "mail_seats (seat01): 192.0.2.0 is the network or broadcast address of 'dmz' (192.0.2.0/24), expected an address that a host can have; "
     'choose another one.'),
    ('VRID 0', change('values.mail_seats.0.vrid', 0),
     'mail_seats (seat01).vrid: found 0, expected a number from 1 to 255; choose a free one.'),
    ('VRID 256', change('values.mail_service_vips.1.vrid', 256),
     'mail_service_vips (vip2).vrid: found 256, expected a number from 1 to 255; choose a free one.'),
    ('two seats with one VRID', change('values.mail_seats.3.vrid', '103'),
     "mail_seats: seat03 and seat04 have vrid 103 in network 'dmz' (IPv4), expected a vrid of its own for each; "
     'give seat04 a free one, for instance 104.'),
    ('seat with the VRID of a VIP', change('values.mail_seats.0.vrid', 51),
     "mail_seats: vip1 and seat01 have vrid 51 in network 'dmz' (IPv4), expected a vrid of its own for each; "
     'give seat01 a free one, for instance 53.'),
    ('name server as a name', change('values.mail_nameservers', ['dns.example.org', '192.0.2.53']),
     "mail_nameservers[0]: found 'dns.example.org', expected an IPv4 or IPv6 address; "
     'write the address, because a name cannot be looked up without a name server.'),
    ('name server of another site', change('variants', [{'mail_nameservers': ['192.0.2.53', '192.0.2.300']}]),
     "mail_nameservers[1]: found '192.0.2.300', expected an IPv4 or IPv6 address; "
     'write the address, because a name cannot be looked up without a name server.'),
    ('time server twice', add('values.mail_ntp_servers', 'ntp.example.org'),
     "mail_ntp_servers: 'ntp.example.org' is there twice, expected each server once; remove one of the two."),
    # holders
    ('VIP prefers an unknown host', change('values.mail_service_vips.0.prefers', 'lb11'),
     "mail_service_vips (vip1): prefers 'lb11', expected a host of the group loadbalancers (lb1 and lb2); write lb1."),
    ('VIP prefers a mailserver', change('values.mail_service_vips.0.prefers', 'mail1'),
     "mail_service_vips (vip1): prefers 'mail1', expected a host of the group loadbalancers (lb1 and lb2); name one of them."),
    ('holder of a seat does not exist', change('values.mail_seats.0.holders', ['mail1', 'mial2']),
     "mail_seats (seat01): its primary or replica 'mial2' is no mailserver, expected hosts out of mail1, mail2 and mail3; write mail2."),
    ('holder of a seat is no mailserver', change('values.mail_seats.0.holders', ['mail1', 'lb1']),
     "mail_seats (seat01): its primary or replica 'lb1' is no mailserver, expected hosts out of mail1, mail2 and mail3; name one of them."),
    ('further copies of a shared store', change('values.mail_seats.0.further_copies', ['mail3']),
     'mail_seats: further_copies of seat01, but the mailservers share one store, expected them with mail_store_strategy: replicated only; leave them out.'),
    ('seat without holders', change('values.mail_seats.0.holders', []),
     "mail_seats (seat01): it has no mail server, expected at least two mailservers; name them, or leave 'holders' out."),
    ('seat with one holder', change('values.mail_seats.0.holders', ['mail1']),
     'mail_seats (seat01): mail1 is its only mail server, expected at least two, so that one can fail; name a second mailserver.'),
    ('no mailserver to hold seats', regroup(mailservers=[]),
     'mail_seats: seat01, seat02, seat03, seat04, seat05 and seat06 have no mail server, expected mailservers that can hold them; '
     'add hosts to the group mailservers.'),
    ('no seats', change('values.mail_seats', []),
     'mail_seats: the list is empty, expected a few seats for each mailserver (four, say); '
     'add seats, because users are spread over mailservers by them.'),
    # layout
    ('missing group', regroup(databases=None),
     'group databases: it does not exist, expected at least two hosts; add it to the hosts file with its hosts.'),
    ('misspelt group', regroup(databases=None, database=['mail1', 'mail2', 'mail3']),
     "group databases: it does not exist, expected at least two hosts; rename the group 'database' to it."),
    ('empty group', regroup(loadbalancers=[]),
     'group loadbalancers: it is empty, expected at least two hosts; add it to the hosts file with its hosts.'),
    ('one load balancer', regroup(loadbalancers=['lb1']),
     'group loadbalancers: lb1 is alone in it, expected at least two hosts, so that one can fail; '
     'add a second one, or set mail_allow_single_points: true to accept the outage.'),
    ('one database', regroup(databases=['mail1']),
     'group databases: mail1 is alone in it, expected three hosts, so that a majority is left when one fails; '
     'add two more, or set mail_allow_single_points: true to accept the outage.'),
    ('two databases', regroup(databases=['mail1', 'mail2']),
     'group databases: 2 members of etcd (mail1 and mail2), expected an odd number, as in 3 or 5; '
     'add one or take one out: 2 members survive no more failures than 1.'),
    ('one VIP', change('values.mail_service_vips', [{'name': 'vip1', 'address': '192.0.2.101', 'vrid': 51, 'prefers': 'lb1'}]),
     'mail_service_vips: vip1 is the only one, expected two, one for each load balancer to be the master of; '
     'add a second one, or set mail_allow_single_points: true to accept the outage.'),
    ('no VIP', change('values.mail_service_vips', []),
     'mail_service_vips: the list is empty, expected two addresses that clients connect to; add them, '
     'or set mail_overlay_network if the machines have no common network.'),
    ('firewall and database', regroup(firewalls=['mail1', 'ops1']),
     "groups of mail1: it is in both 'firewalls' and 'databases', expected one of the two, because a firewall does nothing else; "
     'take it out of one of them.'),
    ('lab infrastructure and monitor', regroup(monitors=['ops1', 'outside']),
     "groups of outside: it is in both 'lab_infrastructure' and 'monitors', expected one of the two, "
     'because the lab infrastructure stands for what is outside of the site; take it out of one of them.'),
    ('host in no site', regroup(site_a=['lb1', 'lb2', 'mail1', 'mail2', 'mail3']),
     'groups of ops1: it is in no site, expected exactly one group whose name starts with site_; add it to site_a.'),
    ('host in two sites', regroup(site_b=['ops1']),
     'groups of ops1: it is in site_a and site_b, expected exactly one site; take it out of the others.'),
    # domains, accounts, aliases: the rules have tests of their own, here they have to be asked
    ('malformed domain', add('values.mail_domains', {'name': 'example_com.org'}),
     "mail_domains[2] (example_com.org): 'example_com.org' is no domain: the label 'example_com' may hold letters, digits and inner hyphens only."),
    ('domain twice', add('values.mail_domains', {'name': 'example.org'}),
     'mail_domains[2] (example.org) is there twice (also mail_domains[0]); keep one.'),
    ('account twice', add('values.mail_accounts', {'address': 'anna@example.org'}),
     'mail_accounts[2] (anna@example.org) is there twice (also mail_accounts[0]); keep one.'),
    ('account in an unknown domain', add('values.mail_accounts', {'address': 'cora@example.com'}),
     "mail_accounts[2] (cora@example.com): the domain 'example.com' is not in mail_domains; add it there, or correct the address."),
    ('account at an unknown seat', change('values.mail_accounts.1.seat', 'seat99'),
     "mail_accounts[1] (ben@example.net): seat 'seat99' does not exist; there are seat01, seat02, seat03, seat04, seat05, seat06."),
    ('bad quota', change('values.mail_accounts.1.quota', 'plenty'),
     "mail_accounts[1] (ben@example.net): quota 'plenty' is no size: write bytes or a number with KB, MB, GB or TB, as in 1GB; 0 means no limit."),
    ('alias shadows an account', add('values.mail_aliases', {'address': 'anna@example.org', 'destinations': ['ben@example.net']}),
     'mail_aliases[1] (anna@example.org): found the address of an account, expected an address of its own, because an account gets its mail without an alias; '
     'remove it, and set forward: [ben@example.net] and keep: false at the account.'),
    # control node
    ('missing package', change('missing_packages', {'netmiko': 'pip install netmiko'}),
     "control node: the Python package netmiko is not installed, expected it in Ansible's Python; "
     'run `pip install netmiko`.'),
]

WARNINGS = [
    ('near miss without prefix', define('mial_service_name', ['lb1']),
     'mial_service_name: set for lb1, but nothing reads a variable of this name, expected perhaps mail_service_name; '
     'rename it to mail_service_name if that is what it means, or give it a name that cannot be confused.'),
    ('derived variable of one host', override('postfix_seats', ['mail1']),
     'postfix_seats: set for mail1 in group_vars/all/x.yml:2, expected no value, because it is derived from mail_seats and the groups of the inventory; '
     'remove it, and change that instead.'),
    ('setting on which hosts have to agree', override('postgresql_password', ['mail1'], ['mail1', 'mail2'], settable=True),
     'postgresql_password: set for mail1 in group_vars/all/x.yml:2, so that mail1 and mail2 have different values, expected one value for both; '
     'set it once, in group_vars/all of the inventory.'),
    ('without our ansible.cfg', both(change('precedence', ['all_inventory']), change('config_file', '')),
     'ansible.cfg: none is in force, with which what group_vars/all of the inventory sets for a role is ignored, expected that of the playbooks; '
     'start from the directory that contains it, or copy its line precedence into yours.'),
    ('no backup host', regroup(backups=None),
     'group backups: it does not exist and so nothing of this site is backed up, expected at least one host; add it to the hosts file with its hosts.'),
    ('host without a role', new_host('spare1', ['site_a'], mail_address='192.0.2.99'),
     'groups of spare1: it is in site_a, expected one of firewalls, loadbalancers, mailservers, databases, monitors and backups as well, '
     'because a host without a role gets the base only; add it to the group of its role, or remove it.'),
    ('ssh from everywhere', change('values.mail_admin_networks', ['0.0.0.0/0']),
     "mail_admin_networks[0]: '0.0.0.0/0' is the whole Internet, expected the networks of your administrators; "
     'name them, unless ssh is meant to be open to all addresses.'),
    ('both VIPs prefer one load balancer', change('values.mail_service_vips.1.prefers', 'lb1'),
     'mail_service_vips: vip1 and vip2 prefer lb1 and no other load balancer is preferred, expected a VIP for each load balancer, so that both carry traffic; '
     'let one of them prefer another load balancer.'),
    ('fewer seats than mailservers', lambda data: data['values']['mail_seats'].__delitem__(slice(2, None)),
     'mail_seats: 2 seats for 3 mailservers, expected at least one for each mailserver, better four; '
     'add seats, or some mailservers serve no users.'),
    ('one name server', change('values.mail_nameservers', ['192.0.2.53']),
     'mail_nameservers: 192.0.2.53 is the only one, expected two, because mail waits for the answers of a dead one; add a second one.'),
]


def test_good_inventory_has_no_findings():
    assert check_inventory(good()) == []


@pytest.mark.parametrize('spoil, sentence', [pytest.param(spoil, sentence, id=name) for name, spoil, sentence in ERRORS])
def test_error(spoil, sentence):
    data = good()
    spoil(data)
    assert sentence in sentences(data, ERROR)


@pytest.mark.parametrize('spoil, sentence', [pytest.param(spoil, sentence, id=name) for name, spoil, sentence in WARNINGS])
def test_warning(spoil, sentence):
    data = good()
    spoil(data)
    assert sentences(data, WARNING) == [sentence]
    assert sentences(data, ERROR) == []


@pytest.mark.parametrize('spoil', [
    regroup(loadbalancers=['lb1']),
    regroup(databases=['mail1']),
    change('values.mail_seats.0.holders', ['mail1']),
], ids=['load balancers', 'databases', 'holders'])
def test_single_points_can_be_allowed(spoil):
    strict = good()
    spoil(strict)
    lenient = good()
    spoil(lenient)
    lenient['values']['mail_allow_single_points'] = 'yes'
    ours = [text for text in sentences(strict, ERROR) if 'alone' in text or 'only mail server' in text]
    assert len(ours) == 1
    assert ours[0] in sentences(lenient, WARNING)
    assert ours[0] not in sentences(lenient, ERROR)


def test_even_databases_are_refused_even_where_single_points_are_allowed():
    data = good()
    regroup(databases=['mail1', 'mail2'])(data)
    data['values']['mail_allow_single_points'] = True
    assert any('members of etcd' in text for text in sentences(data, ERROR))


def test_everything_is_reported_at_once_and_errors_first():
    data = good()
    spoils = [spoil for name, spoil, _sentence in ERRORS[:4] + WARNINGS[:1]]
    for spoil in spoils:
        spoil(data)
    found = check_inventory(data)
    assert [item['severity'] for item in found] == [ERROR] * 4 + [WARNING]


def test_one_bad_seat_does_not_hide_the_others():
    data = good()
    data['values']['mail_seats'][0] = 'nonsense'
    data['values']['mail_seats'][3]['vrid'] = 103
    text = '\n'.join(sentences(data, ERROR))
    assert 'mail_seats[0]' in text and 'have vrid 103' in text


def test_empty_inventory_gets_one_sentence_about_it():
    data = good()
    data.update(hosts={}, groups={'all': [], 'ungrouped': []}, values={}, defined={})
    assert sentences(data, ERROR) == [
        'inventory: it holds no hosts at all, expected the groups loadbalancers, mailservers and databases; '
        'name an inventory with -i, for instance a copy of inventories/example.']


@pytest.mark.parametrize('account, secret', [
    ({'address': 'dave@example.org', 'password': 'hunter2', 'password_hash': '{MD5}abcdef'}, 'hunter2'),
    ({'address': 'dave@example.org', 'password_hash': '{MD5}abcdef'}, 'abcdef'),
    ({'address': 'dave@example.org', 'password_hash': 'abcdef'}, 'abcdef'),
    ({'address': 'dave@example.org', 'password': 4711}, '4711'),
])
def test_passwords_are_refused_without_being_shown(account, secret):
    data = good()
    data['values']['mail_accounts'].append(account)
    found = sentences(data, ERROR)
    assert any('mail_accounts[2] (dave@example.org)' in text for text in found)
    assert secret not in str(check_inventory(data))


def test_nothing_else_is_said_when_passwords_may_be_host_names():
    data = good()
    new_host('hunter2', [])(data)
    data['exposed'] = ['/inventories/x', 'secrets']
    assert [item['message'] for item in check_inventory(data)] == [
        "mail_secrets_dir: 'secrets' is in '/inventories/x', where Ansible reads all files as inventories and takes passwords for hosts, "
        'expected a directory that Ansible does not read as an inventory; '
        'add ^secrets$ to ignore_patterns in the section [inventory] of ansible.cfg, or name the hosts file with -i.']


def test_unknown_hash_scheme_is_named():
    data = good()
    data['values']['mail_accounts'][0]['password_hash'] = '{LANMAN}abcdef'
    assert any('mail_accounts[0] (anna@example.org): the password hash has the unknown or too weak scheme LANMAN' in text
               for text in sentences(data, ERROR))


def test_every_message_is_one_sentence():
    for _name, spoil, _sentence in ERRORS + WARNINGS:
        data = good()
        spoil(data)
        for item in check_inventory(data):
            assert item['message'].endswith('.') and not item['message'].endswith('..') and '\n' not in item['message']


def test_show_cuts_long_values():
    assert show('x' * 200) == "'" + 'x' * 76 + '...'
    assert (show(None), show(True), show([1, 2])) == ('nothing', 'true', '[1, 2]')


def test_enumerate_names():
    assert enumerate_names(['a']) == 'a'
    assert enumerate_names(['a', 'b', 'c']) == 'a, b and c'
    assert enumerate_names('abcdefgh') == 'a, b, c, d, e, f and 2 more'
    assert enumerate_names([]) == ''


def test_a_further_copy_is_on_a_mailserver():
    data = good()
    data['role_values'].append({'variable': 'mail_store_strategy', 'value': 'replicated', 'host': None})
    change('values.mail_seats.0.further_copies', ['mail1', 'mial3'])(data)
    assert [sentence for sentence in sentences(data, ERROR) if 'additional' in sentence] == [
        "mail_seats (seat01): its additional replica 'mial3' is no mailserver, expected hosts out of mail1, mail2 and mail3; write mail3."]
