# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for a second site: mail_sites, its witness and its DNS updates.

An inventory knows the other site only from mail_sites, so each inventory makes sure that its own entry is true.
"""

from __future__ import annotations

import base64
import json
import os.path
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory.addresses import check_domain
from ansible_collections.mail.ha.plugins.module_utils._directory.spelling import domain_name
from ansible_collections.mail.ha.plugins.module_utils._dns.records import is_within
from ansible_collections.mail.ha.plugins.plugin_utils._dns import outgoing
from ansible_collections.mail.ha.plugins.plugin_utils._inventory import roles
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.addresses import parse_address
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING, enumerate_names, finding, show
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.names import LABEL
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.variables import as_bool
from ansible_collections.mail.ha.plugins.plugin_utils._objectives import objectives, second_site
from ansible_collections.mail.ha.plugins.plugin_utils._topology.topology import WITNESSES

Finding = dict[str, Any]
Values = Mapping[str, Any]
Hosts = Mapping[str, Values]
Groups = Mapping[str, Sequence[str]]

SITES, WITNESS, DNS, FIRST = 'mail_sites', 'mail_witness', 'mail_site_dns', 'mail_first_site'
BANDWIDTH = 'mail_site_bandwidth_mbit'
_NODES = ('mailservers', 'databases')
_UPDATE_KEYS = ('server', 'zone', 'key_name', 'key_secret')
_IN_BOTH = 'in both inventories'


def check_sites(data: Values, values: Values) -> list[Finding]:
    """Check everything about a second site, except what :func:`check_outgoing` does.

    :param data: see :func:`rules.check_inventory`
    :param values: the site's variables that are well formed by the spec
    """
    hosts, groups, given = data['hosts'], data['groups'], data['values'].get(SITES)
    if any(item['variable'] == SITES for item in data['unreadable']):
        return []
    if not given:
        return [
            finding(name, f'it has no effect without {SITES}', 'both or neither', 'remove it', severity=WARNING)
            for name in (WITNESS, DNS, FIRST, BANDWIDTH)
            if values.get(name)
        ]
    result = [*_check_needs(data['role_values'], values), *_check_dns(values), *_check_witness(hosts, groups, values)]
    result += _check_objectives(values)
    if values.get(SITES) != given:
        return result  # the spec has reported the malformed entry
    if malformed := list(_check_pair(given, groups)) or [item for entry in given for item in _check_entry(entry)]:
        return result + malformed
    own, far = own_and_far(given, groups)
    result += [*_check_own(own, hosts, groups, values), *_check_alike(own, far), *_check_mx_names(given, values)]
    result += _check_unique(far, hosts, groups, values, own['client_addresses'])
    if values.get(FIRST) and values[FIRST] not in (own['name'], far['name']):
        result.append(finding(FIRST, f'found {show(values[FIRST])}', f"{own['name']} or {far['name']}", 'correct it'))
    return result


def own_and_far(entries: Sequence[Values], groups: Groups) -> tuple[Values, Values]:
    """The inventory's own entry of a valid mail_sites, and the other one."""
    first, second = entries
    return (first, second) if first['name'] in groups else (second, first)


def mx_names(values: Values) -> list[str]:
    """The names that the service certificate needs for the sites."""
    return [str(entry['mx_name']) for entry in values.get(SITES, []) if entry.get('mx_name')]


def check_outgoing(data: Values, values: Values) -> list[Finding]:
    """Check that the other inventory can derive this site's part of the SPF record. Needs an otherwise valid one."""
    if not values.get(SITES) or not as_bool(values.get('mail_internet', False)):
        return []
    own, _far = own_and_far(values[SITES], data['groups'])
    firewall = values.get('mail_firewall', {}) if data['groups'].get('firewalls') else {}
    addresses: dict[str, None] = {}
    for host in sorted(data['groups']['mailservers']):
        settings = {item['variable']: item['value'] for item in data['role_values'] if item['host'] in ('', host)}
        addresses |= dict.fromkeys(outgoing.addresses({**settings, **data['hosts'][host]}, firewall))
    listed = _parsed(own.get('outgoing_addresses') or own['client_addresses'])
    if missing := [address for address in addresses if parse_address(address) not in listed]:
        return [
            finding(
                f"{SITES} ({own['name']})",
                f'mail leaves from {enumerate_names(missing)}, which the SPF record would not list',
                'all such addresses in outgoing_addresses',
                f'write outgoing_addresses: {json.dumps(list(addresses))} {_IN_BOTH}; '
                'behind NAT, set mail_outgoing_addresses first',
            )
        ]
    return []


def _parsed(addresses: Sequence[str]) -> set[object]:
    return set(map(parse_address, addresses))


def _check_needs(role_values: Sequence[Values], values: Values) -> Iterator[Finding]:
    if any(item['variable'] == roles.NEXT and item['value'] for item in role_values):
        found = f'mailboxes are moving ({roles.NEXT})'
        yield finding(SITES, found, 'a replicated store', 'finish mail.ha.migrate_store before you add a site')
    elif not roles.replicated(role_values):
        yield finding(
            SITES,
            'the mail servers share one store',
            f'{roles.STRATEGY}: {roles.REPLICATED}',
            'set that for a new site; roles/mail_store/README.md says how a running one changes',
        )
    rpo = values.get('mail_objectives', {}).get('rpo') or {}
    if rpo.get('queue') in (None, objectives.RPO['queue']):
        yield finding(
            SITES,
            'the queue journal is off',
            'a number in mail_objectives.rpo.queue, because the journal copies accepted mail to the other site',
            f'write 0, or with two mail servers a number such as 3600, {_IN_BOTH}',
        )
    if values.get('mail_overlay_network'):
        yield finding(SITES, 'mail_overlay_network is set too', 'only one of the two', 'remove one')
    if int(values.get(BANDWIDTH, 0)) < 0:
        yield finding(BANDWIDTH, f'found {values[BANDWIDTH]}', 'Mbit/s, or 0 for no limit', 'correct it')


def _check_objectives(values: Values) -> list[Finding]:
    if objectives.refusals(values.get('mail_objectives')):
        return []
    wanted = objectives.complete(values.get('mail_objectives'))
    return second_site.refusals(wanted, bool(values.get(WITNESS)), second_site.client_ttl(values.get(DNS)))


def _check_pair(entries: Sequence[Values], groups: Groups) -> Iterator[Finding]:
    names = [str(entry['name']) for entry in entries]
    if len(set(names)) != 2 or len(names) != 2:
        yield finding(SITES, f'found {enumerate_names(names)}', 'two sites with different names', 'list exactly two')
    elif others := [name for name in names if not name.startswith('site_')]:
        yield finding(
            SITES, f'found {enumerate_names(others)}', 'names that start with site_', "write the group's name"
        )
    elif len(own := [name for name in names if name in groups]) != 1:
        yield finding(
            SITES,
            f"{'both' if own else 'none'} of {enumerate_names(names)} are groups of this inventory",
            "exactly one, the inventory's own site",
            'give each site an inventory of its own' if own else "name one entry after this inventory's site_ group",
        )


def _check_entry(entry: Values) -> Iterator[Finding]:
    place = f"{SITES} ({entry['name']})"
    for key in (*_NODES, 'seats', 'client_addresses'):
        if not entry[key]:
            yield finding(f'{place}.{key}', 'it is empty', 'at least one', "copy them from that site's inventory")
    for key in (*_NODES, 'seats'):
        for name, address in entry[key].items():
            yield from _check_name(f'{place}.{key}', name)
            yield from _check_address(f'{place}.{key}.{name}', address)
    for key in ('client_addresses', 'outgoing_addresses'):
        for address in entry.get(key) or []:
            yield from _check_address(f'{place}.{key}', address)
    for name, address in entry['mailservers'].items():
        if entry['databases'].get(name, address) != address:
            found = f"{name} has {address} in mailservers and {entry['databases'][name]} in databases"
            yield finding(place, found, 'its mail_address in both', 'correct one of them')
    if (inventory := entry.get('inventory')) is not None:
        sources = inventory if isinstance(inventory, list) else [inventory]
        if not sources or not all(isinstance(path, str) and os.path.isabs(path) for path in sources):
            yield finding(
                f'{place}.inventory',
                f'found {show(inventory)}',
                'an absolute path, or a list of them',
                'write "{{ inventory_dir | dirname }}/NAME" for a directory beside this inventory',
            )


def _check_name(place: str, name: object) -> Iterator[Finding]:
    if not isinstance(name, str) or not LABEL.fullmatch(name):
        yield finding(place, f'the name {show(name)}', 'letters a-z, digits and inner hyphens', 'correct it')


def _check_address(place: str, address: object) -> Iterator[Finding]:
    if not isinstance(address, str) or parse_address(address) is None:
        yield finding(place, f'found {show(address)}', 'an IPv4 or IPv6 address without prefix length', 'correct it')


def _check_own(own: Values, hosts: Hosts, groups: Groups, values: Values) -> Iterator[Finding]:
    vips = [vip['address'] for vip in values.get('mail_service_vips', [])]
    true: dict[str, Any] = {
        **{key: {name: hosts[name].get('mail_address') for name in sorted(groups.get(key, []))} for key in _NODES},
        'seats': {seat['name']: seat['address'] for seat in values.get('mail_seats', [])},
        'client_addresses': values.get('mail_dns', {}).get('service_addresses') or vips,
    }
    wrong = [key for key in (*_NODES, 'seats') if own[key] != true[key]]
    hint = ''
    if _parsed(own['client_addresses']) != _parsed(true['client_addresses']):
        wrong.append('client_addresses')
        hint = ' (behind NAT, set mail_dns.service_addresses first)'
    if wrong:
        right = ', '.join(f'{key}: {json.dumps(value)}' for key, value in true.items())
        yield finding(
            f"{SITES} ({own['name']})",
            f'its {enumerate_names(wrong)} differ from this inventory',
            'the same, because the other site relies on them',
            f"write {{name: {own['name']}, {right}}} {_IN_BOTH}, and keep the entry's other keys{hint}",
        )


def _check_alike(own: Values, far: Values) -> Iterator[Finding]:
    for first, second in ((own, far), (far, own)):
        if missing := sorted(set(first['seats']) - set(second['seats'])):
            yield finding(
                f"{SITES} ({second['name']}).seats",
                f"it lacks {enumerate_names(missing)} of {first['name']}",
                'the same seat names at both sites, because the directory stores them with each account',
                "add them there, and to that site's mail_seats",
            )
    addresses = [address for entry in (own, far) for key in (*_NODES, 'seats') for address in entry[key].values()]
    if len({':' in address for address in addresses}) > 1:
        yield finding(
            SITES,
            'nodes and seats have both IPv4 and IPv6 addresses',
            'one family, because the sites connect to each other from mail_address',
            'use one family for mail_address and mail_seats at both sites',
        )


def _check_unique(
    far: Values, hosts: Hosts, groups: Groups, values: Values, client_addresses: Sequence[str]
) -> Iterator[Finding]:
    """Names and addresses that the other site or the witness shares with anything else."""
    witness = values.get(WITNESS) or {}
    # _check_witness compares the witness's own host.
    here = {
        name: host
        for name, host in hosts.items()
        if name != witness.get('name') or name not in groups.get(WITNESSES, [])
    }
    names = {name: f'host {name} of this inventory' for name in here}
    names |= {seat['name']: f"seat {seat['name']}" for seat in values.get('mail_seats', [])}
    owners = dict.fromkeys(_parsed(client_addresses), 'the clients of this site')
    for variable, word in (('mail_service_vips', 'VIP'), ('mail_seats', 'seat')):
        owners |= {parse_address(item['address']): f"{word} {item['name']}" for item in values.get(variable, [])}
    for key in ('mail_address', 'mail_address6'):
        owners |= {parse_address(host[key]): f'host {name}' for name, host in here.items() if host.get(key)}

    place = f"{SITES} ({far['name']})"
    nodes = {**far['mailservers'], **far['databases']}
    claims = [(place, name, address, f"host {name} of {far['name']}") for name, address in nodes.items()]
    claims += [(place, '', address, f"seat {name} of {far['name']}") for name, address in far['seats'].items()]
    claims += [(place, '', address, f"the clients of {far['name']}") for address in far['client_addresses']]
    if witness.get('name') and parse_address(witness.get('address')):
        claims.append((WITNESS, witness['name'], witness['address'], 'the witness'))
    for variable, name, address, owner in claims:
        if name in names:
            yield finding(variable, f'{owner} has the name of {names[name]}', 'a name of its own', 'rename one of them')
        if other := owners.get(parse_address(address)):
            found = f'{address} belongs to {owner} and to {other}'
            yield finding(variable, found, 'an address of its own for each', 'change one of them')
        names |= {name: owner} if name else {}
        owners[parse_address(address)] = owner


def _check_mx_names(entries: Sequence[Values], values: Values) -> Iterator[Finding]:
    service = [values.get('mail_service_name', ''), *values.get('mail_service_alternative_names', [])]
    taken = {domain_name(str(name)): 'a name of the service, which moves with the active site' for name in service}
    for entry in entries:
        for name in (*entry['mailservers'], *entry['databases'], *entry['seats']):
            taken[f"{name}.{values.get('mail_internal_domain')}"] = 'the name of a node or seat'
    is_required = as_bool(values.get('mail_internet', False)) or mx_names(values)
    for entry in entries:
        place, name = f"{SITES} ({entry['name']}).mx_name", str(entry.get('mx_name') or '')
        if not name:
            if is_required:
                remedy = f'add a name such as mx-a.example.org {_IN_BOTH}'
                yield finding(place, 'it is not set', 'a name for the MX records of each site', remedy)
        elif check_domain(name) or domain_name(name) != name:
            expected = 'a full host name in lower-case ASCII, such as mx-a.example.org'
            yield finding(place, f'found {show(name)}', expected, 'correct it')
        elif name in taken:
            yield finding(place, f'{name} is {taken[name]}', 'a name of its own', 'choose another one')
        taken[name] = f"the mx_name of {entry['name']}"


def _check_witness(hosts: Hosts, groups: Groups, values: Values) -> Iterator[Finding]:
    witness = values.get(WITNESS)
    if not witness:
        return
    name, address = witness.get('name'), witness.get('address')
    if malformed := [*_check_name(f'{WITNESS}.name', name), *_check_address(f'{WITNESS}.address', address)]:
        yield from malformed
        return
    for host in groups.get(WITNESSES, []):
        if host != name:
            found = f'it has {host}, and {WITNESS} names {name}'
            yield finding(f'group {WITNESSES}', found, 'only that host', 'correct the name, or take the host out')
        elif hosts[host].get('mail_address') != address:
            found = f"found {show(hosts[host].get('mail_address'))}"
            yield finding('mail_address', found, f'{address}, as in {WITNESS}', 'correct one of the two', host=host)
    nodes = [str(hosts[host].get('mail_address')) for host in groups.get('databases', [])]
    if nodes and all((':' in node) != (':' in address) for node in nodes):
        expected = "an address of the same family as the database nodes' mail_address"
        yield finding(f'{WITNESS}.address', f'found {address}', expected, 'correct it')


def _check_dns(values: Values) -> Iterator[Finding]:
    """No message quotes a value: a misplaced key_secret may be in any of them."""
    settings = values.get(DNS)
    if not settings:
        return
    present = [key for key in _UPDATE_KEYS if settings.get(key)]
    expected = f'either command, or all of {enumerate_names(_UPDATE_KEYS)}'
    if not 1 <= (second_site.client_ttl(settings) or 0) <= objectives.LONGEST_S:
        yield finding(f'{DNS}.ttl', 'it is out of range', f'1 to {objectives.LONGEST_S} seconds', 'write 60')
    if settings.get('command'):
        if present:
            yield finding(DNS, f'found command and {enumerate_names(present)}', expected, 'remove one of the two ways')
        return
    if missing := [key for key in _UPDATE_KEYS if key not in present]:
        yield finding(DNS, f'it lacks {enumerate_names(missing)}', expected, 'add what is missing')
        return
    if not isinstance(settings['server'], str) or parse_address(settings['server']) is None:
        remedy = "write the address of the zone's primary name server"
        yield finding(f'{DNS}.server', 'it is no IP address', 'one, because the firewall policy names it', remedy)
    if settings.get('port') is not None and not 1 <= int(settings['port']) <= 65535:
        yield finding(f'{DNS}.port', 'it is out of range', '1 to 65535', 'correct it')
    service = domain_name(str(values.get('mail_service_name', '')))
    if service and not is_within(service, domain_name(str(settings['zone']))):
        yield finding(f'{DNS}.zone', f'it does not contain {service}', 'the zone of mail_service_name', 'correct it')
    try:
        base64.b64decode(str(settings['key_secret']), validate=True)
    except ValueError:
        remedy = "copy the secret from the name server's key file"
        yield finding(f'{DNS}.key_secret', 'it is not in Base64', 'a TSIG secret', remedy)
