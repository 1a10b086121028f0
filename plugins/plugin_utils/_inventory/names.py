# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rules for the names of a site: hosts, seats, VIPs, the service's name and the domain of its nodes."""

from __future__ import annotations

import re

from ansible_collections.mail.ha.plugins.module_utils._directory.addresses import check_domain
from ansible_collections.mail.ha.plugins.module_utils._directory.spelling import domain_name
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import enumerate_names, finding, show

# RFC 1123 section 2.1: letters, digits and inner hyphens; 63 octets (RFC 1035 section 2.3.4). Lower case, because these
# names become host names, certificate names and keys of etcd and Patroni, which do compare case.
LABEL = re.compile(r'[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?')


def check_site_names(values):
    """Check mail_service_name, mail_service_alternative_names and mail_internal_domain.

    :param values: ``{variable: value}`` of the site, well formed by type
    """
    result = []
    named = [(name, values[name]) for name in ('mail_service_name', 'mail_internal_domain') if name in values]
    alternatives = values.get('mail_service_alternative_names', [])
    named += [(f'mail_service_alternative_names[{index}]', name) for index, name in enumerate(alternatives)]
    for variable, name in named:
        spelt = domain_name(str(name))
        if spelt != str(name).lower() and not check_domain(spelt):
            result.append(finding(variable, f'found {show(name)}', 'a host name as certificates have it', f'write {spelt}'))
        elif check_domain(str(name)):
            result.append(finding(
                variable, f'found {show(name)}', 'a full host name in lower case such as mail.example.org',
                f'correct it ({_after_value(check_domain(str(name))[0], name)})'))
    for name in sorted({name for name in alternatives if alternatives.count(name) > 1 or name == values.get('mail_service_name')}, key=str):
        result.append(finding('mail_service_alternative_names', f'{show(name)} is there twice or is mail_service_name itself',
                              'additional names only', 'remove it from the list'))
    return result


def check_own_names(hosts, values, domains):
    """Check that no node or seat has a name of the service or of a mail domain: every node knows it by its own hosts file, and looks no further.

    :param hosts: ``{host: ...}`` of the inventory
    :param values: ``{variable: value}`` of the site
    :param domains: mail_domains, of any shape
    """
    if 'mail_internal_domain' not in values:
        return []
    taken = {str(name).lower(): 'the name of the service' for name in [values.get('mail_service_name', '')] + values.get('mail_service_alternative_names', [])}
    for entry in domains if isinstance(domains, list) else []:
        taken.setdefault(domain_name(str(entry.get('name') if isinstance(entry, dict) else entry)), 'a mail domain')
    names = [('inventory host', name) for name in hosts] + [('mail_seats', str(seat['name'])) for seat in values.get('mail_seats', [])]
    return [
        finding(kind, f"{show(name)} is called {name}.{values['mail_internal_domain']} as a node, which is {taken[full]} too", 'a name of its own',
                'rename it, or give mail_internal_domain a domain for nodes alone, such as nodes.example.org')
        for kind, name in names for full in [f"{name}.{values['mail_internal_domain']}".lower()] if full in taken
    ]


def check_labels(hosts, values):
    """Check that hosts, seats and VIPs have names that can be host names, and each a name of its own.

    :param hosts: ``{host: ...}`` of the inventory
    :param values: ``{variable: value}`` of the site
    """
    owners = {}
    result = []
    entries = [('inventory host', name) for name in hosts]
    entries += [(variable, str(entry['name'])) for variable in ('mail_seats', 'mail_service_vips') for entry in values.get(variable, [])]
    for kind, name in entries:
        if not LABEL.fullmatch(name):
            result.append(finding(
                kind, f'the name {show(name)}', 'letters a-z, digits and inner hyphens, at most 63 of them (it becomes a host name)',
                f'rename it, for instance to {show(_label(name))}'))
        owners.setdefault(name.lower(), []).append(kind)
    for name, kinds in sorted(owners.items()):
        if len(kinds) > 1:
            result.append(finding(
                kinds[-1], f'the name {show(name)} is used {len(kinds)} times ({enumerate_names(sorted(set(kinds)))})',
                'a name of its own for every host, seat and VIP', 'rename all but one of them'))
    return result


def _label(name):
    """The nearest usable host name."""
    return re.sub(r'-+', '-', re.sub(r'[^a-z0-9-]', '-', name.split('.')[0].lower())).strip('-')[:63] or 'host1'


def _after_value(sentence, value):
    """A sentence of module_utils/_directory/addresses.py without the value it starts with."""
    return sentence[len(repr(str(value))):].strip() if sentence.startswith(repr(str(value))) else sentence
