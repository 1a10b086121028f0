# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of module_utils.cluster_evidence."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.module_utils._health.checks import known
from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster, Verdict
from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit, unless_given
from ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_health import as_cluster
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_evidence as current

MOST = current.MAX_PROBLEMS
STRENGTHS = current.HEADLINES
LINES = {name: check.line for name, check in known().items() if name != 'vrrp'}


@unless_given(Cluster, current.evidence)
def evidence(answers: Data, expected: Data, verdict: Verdict) -> dict[str, str]:
    """A line for each check that some node must answer."""
    return current.evidence(as_cluster(answers, expected), verdict)


@unless_given(Cluster, current.screen)
def screen(verdict: Verdict, told: dict[str, str]) -> str:
    """The verdict and the result of :func:`evidence` as text."""
    return current.render(verdict, told)


inherit(globals(), current)
