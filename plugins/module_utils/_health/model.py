# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The types of health data, in the order in which it flows. No step reads from a later one.

    wiring, __ROLE_registers    -> Node, CheckOptions    plugin_utils/_health/registers.py
    each check, on its node     -> CheckResult           checks/NAME.py
    all checks of a node        -> NodeReport            modules/node_report_info.py
    all reports                 -> Cluster               plugin_utils/_health/cluster_input.py
    Cluster                     -> Verdict               cluster_health.py, using cluster_share.py and cluster_spare.py
    Cluster and Verdict         -> text, metrics         cluster_evidence.py, cluster_metrics.py
    Verdict                     -> GateDecision          gate.py

Whatever passes through Ansible variables is a TypedDict. The keys of options and return values are public.
"""

from __future__ import annotations

import dataclasses
import typing as t

# The keys of both are documented by the check's module, such as haproxy_info. Any result may have "problems", a list
# of messages. A check that could not run has "failed" and "msg" instead.
CheckOptions = dict[str, t.Any]
CheckResult = dict[str, t.Any]

MessagesByHost = dict[str, list[str]]
Holders = dict[str, t.Optional[str]]  # noqa: UP045 # evaluated on import, also by Python 3.9
Strength = t.Literal['full', 'degraded', 'down']


class Node(t.TypedDict):
    """A member of the cluster, and the names of the checks that it must answer."""

    groups: list[str]
    address: str
    checks: list[str]


class Address(t.TypedDict):
    """A service VIP or seat, and the hosts that may be its VRRP master, the preferred one first."""

    name: str
    address: str
    address6: t.NotRequired[str]
    holders: list[str]


class NodeReport(t.TypedDict):
    """The results of one node in one round, by the name of the check."""

    round: str
    checks: dict[str, CheckResult]
    placement: dict[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Cluster:
    """What the cluster should consist of, and what its nodes reported in the current round.

    :ivar results: by host and check. Has every host with a report, but only the checks that gave an answer.
    :ivar missing: a message for each expected report or result that is not in ``results``.
    :ivar access_denied: the hosts that have no report because of the control node's credentials.
    """

    nodes: dict[str, Node]
    addresses: list[Address]
    results: dict[str, dict[str, CheckResult]]
    missing: MessagesByHost
    access_denied: list[str]

    def members_only(self) -> Cluster:
        """A copy with only the results of ``nodes``, in their order."""
        results = {host: self.results[host] for host in self.nodes if host in self.results}
        return dataclasses.replace(self, results=results)

    def hosts_in(self, group: str) -> list[str]:
        """The members of an inventory group, whether they reported or not."""
        return [host for host, node in self.nodes.items() if group in node['groups']]

    def results_of(self, check: str, without: str | None = None) -> dict[str, CheckResult]:
        """The results of one check by host, optionally without one host."""
        return {host: results[check] for host, results in self.results.items() if check in results and host != without}

    def result(self, host: str, check: str) -> CheckResult:
        """The result of one check on one host; empty if there is none."""
        return self.results.get(host, {}).get(check, {})

    def maintenance_states(self) -> dict[str, str]:
        """The state of each host that reported one; "ready" means in service."""
        return {host: result['old']['state'] for host, result in self.results_of('maintenance').items()}


class Verdict(t.TypedDict):
    """The health of the cluster. The module cluster_health_info returns and documents each key."""

    healthy: bool
    strength: Strength
    answered: list[str]
    can_lose: list[str]
    why_not: MessagesByHost
    in_use: MessagesByHost
    unwell: MessagesByHost
    problems: list[str]
    holders: Holders
    active_firewall: str | None
    database_leader: str | None


class GateDecision(t.TypedDict):
    """Whether a play may continue, and the message if it may not."""

    open: bool
    refusal: str
