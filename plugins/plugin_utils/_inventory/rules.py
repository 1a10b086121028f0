# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""All rules for an inventory, in one function without side effects: what a run of Ansible would stumble over later, said at once.

The themes have modules of their own, ``inventory_*``; some of what modules and playbooks need as well is in ``objectives``, ``addresses`` and
``firewall_policy``.
"""

from __future__ import annotations

import os.path

from ansible_collections.mail.ha.plugins.plugin_utils._inventory import (
    accounts as inventory_accounts,
    addresses as inventory_addresses,
    archive as inventory_archive,
    moving_in as inventory_moving_in,
    backups as inventory_backups,
    daily_work as inventory_daily_work,
    extra_settings as inventory_extra_settings,
    firewall as inventory_firewall,
    host_order as inventory_host_order,
    internet as inventory_internet,
    internet_roles as inventory_internet_roles,
    leftovers as inventory_leftovers,
    monitoring as inventory_monitoring,
    names as inventory_names,
    overlay as inventory_overlay,
    policy as inventory_policy,
    relays as inventory_relays,
    roles as inventory_roles,
    senders as inventory_senders,
    servers as inventory_servers,
    services as inventory_services,
    sites as inventory_sites,
    topology as inventory_topology,
    variables as inventory_variables,
    derived as inventory_wiring,
    written as inventory_written,
)
from ansible_collections.mail.ha.plugins.plugin_utils._objectives import backup_promises, objectives
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.certificates import check_service_certificate
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import ERROR, finding, finding_from_sentence
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.places import exposed_secrets
from ansible_collections.mail.ha.plugins.plugin_utils._topology.topology import is_one_machine

# Each node has its own; nodes of different sites may ask different servers; all other site variables have one value.
PER_HOST = ('mail_address', 'mail_address6', 'mail_rack', 'mail_firewall_addresses', 'mail_hoster_id',
            inventory_internet.OUTGOING, *inventory_overlay.PUBLIC_ADDRESSES)
PER_SITE = ('mail_nameservers', 'mail_ntp_servers')

# Made of other variables: where it cannot be read, one of these is wrong, and that is told.
_DERIVED = (inventory_policy.CATALOGUE,)


def check_inventory(data):
    """Check everything that is known about an inventory before any host is touched.

    :param data: dict with

        - ``hosts``: ``{host: {'groups': [str], 'ansible_host': ..., 'mail_address': ..., 'mail_address6': ..., 'mail_firewall_addresses': ...}``, addresses as
          str or None
        - ``groups``: ``{group: [host]}``
        - ``values``: ``{variable: value}`` of the site variables (templated, plain types)
        - ``variants``: ``[{variable: value}]``, further values of the variables in ``PER_SITE``
        - ``defined``: ``{variable: {'hosts': [host], 'origin': str}}`` of all variables, with ``file:line``
        - ``overrides``: what the inventory sets although the playbooks do; see :func:`inventory_wiring.check_overrides`
        - ``closed_secret``: a sentence about a file in mail_secrets_dir that cannot be read, or ''
        - ``precedence``, ``config_file``: see :func:`inventory_wiring.check_precedence`
        - ``differing``: ``{variable: [host, host]}``
        - ``unreadable``: ``[{'variable': str, 'host': str, 'reason': str}]``
        - ``site_options``, ``role_options``: ``{variable: option}`` of the argument specs
        - ``role_values``: ``[{'variable': str, 'host': str or '', 'value': value}]`` set for roles by the inventory itself
        - ``known``: names of all variables that something reads; ``prefixes``: ours, with underscore
        - ``certificate``: see :func:`check_service_certificate`; ``now``: aware datetime; ``certificate_days``: int
        - ``exposed``: ``[inventory directory, name in it]`` where mail_secrets_dir is read as an inventory, or []
        - ``state_in_inventory``: whether Ansible would read the files in mail_state_dir as inventories
        - ``missing_packages``: ``{Python package that the site needs on the control node: install command}``

    :returns: list of findings (see ``inventory_finding.finding``), errors first, each once
    """
    if data['exposed']:
        # Names of hosts may be passwords then, so nothing else is said.
        return [exposed_secrets(*data['exposed'])]
    hosts, groups, given = data['hosts'], data['groups'], data['values']
    nodes = [name for name in sorted(hosts) if 'lab_infrastructure' not in hosts[name]['groups']]
    options = {name: option for name, option in data['site_options'].items() if name not in PER_HOST + inventory_accounts.LISTS}
    values = inventory_variables.well_formed(options, given)
    two_sites = bool(given.get(inventory_sites.SITES))
    one_machine = two_sites and is_one_machine(groups)

    result = check_packages(data['missing_packages'])
    result += inventory_topology.check_groups(groups, two_sites)
    result += inventory_topology.check_membership(hosts, groups)
    result += inventory_variables.check_names(data['defined'], data['known'], data['prefixes'], sorted(hosts))
    written = inventory_written.check_written(data)
    unreadable = inventory_written.without_told(data['unreadable'], written)
    result += written
    result += inventory_variables.check_unreadable([item for item in unreadable if item['variable'] not in _DERIVED])
    result += inventory_variables.check_differing(data['differing'])
    result += inventory_variables.check_nothing({name: option for name, option in data['site_options'].items() if name not in PER_HOST}, data, nodes)
    unreadable = {item['variable'] for item in data['unreadable']}
    result += inventory_variables.check_required(
        {name: option for name, option in options.items() if name not in unreadable}, given, nodes)
    result += inventory_variables.check_values(options, given)
    for item in data['role_values']:
        result += inventory_variables.check_values(
            data['role_options'], {item['variable']: item['value']}, {item['variable']: item['host']})
    role_values = [{**item, 'value': value} for item in data['role_values'] for value in inventory_variables.well_formed(
        data['role_options'], {item['variable']: item['value']}).values() if value is not None]
    result += inventory_roles.check_roles(role_values, data['role_options'], groups, two_sites)
    result += inventory_internet_roles.check_internet_roles(role_values, data['role_options'], values)
    result += inventory_extra_settings.check_extra_settings(role_values)

    result += inventory_names.check_site_names(values)
    result += inventory_names.check_own_names(hosts, values, given.get('mail_domains'))
    result += inventory_names.check_labels(hosts, values)
    result += check_secrets_dir(values)
    result += check_state_dir(values.get('mail_state_dir'), data['state_in_inventory'])
    result += [finding_from_sentence('mail_secrets_dir', data['closed_secret'])] if data['closed_secret'] else []
    result += inventory_addresses.check_networks(values)
    result += inventory_addresses.check_hosts(hosts, values)
    result += inventory_servers.check_connections(hosts)
    result += inventory_addresses.check_unique(hosts, values)
    result += inventory_addresses.check_vips(values, groups.get('loadbalancers', []))
    for variable, group in (('mail_service_vips', 'loadbalancers'), ('mail_seats', 'mailservers')):
        result += inventory_addresses.check_virtual(variable, values, hosts, groups.get(group, []), group)
    result += inventory_addresses.check_vrids(values)
    result += inventory_overlay.check_overlay(hosts, groups, values)
    result += inventory_firewall.check_firewalls(hosts, groups, values)
    result += inventory_services.check_services(values, groups)
    for variant in [values] + [inventory_variables.well_formed(options, variant) for variant in data['variants']]:
        result += inventory_servers.check_servers(variant)
        result += inventory_servers.check_taken(hosts, {**values, **variant}, [name for name in nodes if hosts[name].get('mail_address')])

    single_points = inventory_variables.as_bool(values.get('mail_allow_single_points', False))
    result += inventory_topology.check_redundancy(groups, values, single_points, one_machine)
    result += inventory_topology.check_seats(groups, values, single_points, one_machine)
    replicated = inventory_roles.replicated(data['role_values'])
    result += inventory_host_order.check_host_order(groups, values, replicated)
    result += inventory_topology.check_copies(groups, values, replicated) + inventory_topology.check_further_copies(groups, values, replicated)
    result += inventory_wiring.check_overrides(data['overrides'], set(objectives.derive()['timers']))
    result += inventory_wiring.check_precedence(data['precedence'], data['config_file'], data['overrides'])
    result += objectives.refusals(values.get('mail_objectives'))
    seats = [str(seat['name']) for seat in values['mail_seats']] if 'mail_seats' in values else None
    accounts = inventory_accounts.check_accounts(given, data['site_options'], seats)
    # Nobody knows whether there is an account where the list cannot be read.
    result += [item for item in accounts if item['variable'] != 'mail_postmaster' or not unreadable & set(inventory_accounts.LISTS)]
    result += inventory_senders.check_senders('mail_senders', values.get('mail_senders', []))
    result += inventory_relays.check_relays(values, given.get('mail_domains'))
    result += inventory_relays.check_block_lists(role_values)
    holding = set(groups.get('mailservers', [])) | set(groups.get('databases', []))
    protected = {name: [name, f"{name}.{values.get('mail_internal_domain')}", *filter(None, (
        hosts[name].get(key) for key in ('ansible_host', 'mail_address', 'mail_address6', 'mail_public_address')))] for name in sorted(holding & set(hosts))}
    result += inventory_backups.check_backups(values.get('mail_backups'), protected)
    result += inventory_archive.check_archive(values, set(groups.get('backups', [])) - holding, protected)
    result += inventory_moving_in.check_moving_in(values, set(groups.get('backups', [])) - holding)
    result += inventory_daily_work.check_daily_work(values)
    if not two_sites:
        result += backup_promises.check_objective(((values.get('mail_objectives') or {}).get('rpo') or {}).get('site'), values.get('mail_backups'),
                                                  set(groups.get('backups', [])) - holding)
    result += inventory_sites.check_sites(data, values)
    result += inventory_monitoring.check_monitoring(data, values, one_machine)
    result += inventory_internet.check_internet(hosts, values)
    names = [values['mail_service_name']] if 'mail_service_name' in values else []
    names += values.get('mail_service_alternative_names', []) + inventory_sites.mx_names(values)
    result += check_service_certificate(data['certificate'], names, data['now'], data['certificate_days'])
    result += inventory_leftovers.check_leftovers({name: hosts[name] for name in nodes}, given)
    if not any(item['severity'] == ERROR for item in result):
        result += inventory_variables.check_unreadable(data['unreadable'])
        result += inventory_policy.check_policy(hosts, groups, values)
    if not any(item['severity'] == ERROR for item in result):
        result += inventory_sites.check_outgoing(data, values)

    unique = {item['message']: item for item in result}.values()
    return sorted(unique, key=lambda item: item['severity'] != ERROR)


def check_secrets_dir(values):
    """Check mail_secrets_dir: a relative path would mean another directory for each place Ansible is started from."""
    path = values.get('mail_secrets_dir')
    if path is None or os.path.isabs(os.path.expanduser(str(path))):
        return []
    return [finding('mail_secrets_dir', f"found '{path}'", 'an absolute path',
                    f"write \"{{{{ inventory_dir }}}}/{path}\" for a directory beside the hosts file")]


def check_state_dir(path, in_inventory):
    """Check mail_state_dir: Ansible would read logs and reports in an inventory directory as lists of hosts."""
    if path is None or (os.path.isabs(os.path.expanduser(str(path))) and not in_inventory):
        return []
    return [finding('mail_state_dir', f"found '{path}'", 'an absolute path outside the inventory',
                    'write "{{ inventory_dir | dirname }}/state" for a directory beside the inventory')]


def check_packages(missing):
    """Report the Python packages that the site needs and the control node lacks."""
    return [finding('control node', f'the Python package {name} is not installed', "it in Ansible's Python",
                    f'run `{command}`') for name, command in sorted(missing.items())]
