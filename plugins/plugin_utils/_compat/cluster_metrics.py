# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The earlier interface of module_utils.cluster_metrics."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.module_utils._health.model import Cluster, Verdict
from ansible_collections.mail.ha.plugins.plugin_utils._compat import Data, inherit, unless_given
from ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_health import as_cluster
from ansible_collections.mail.ha.plugins.plugin_utils._health import cluster_metrics as current


def family(name: str, text: str, samples: list[current.Sample]) -> list[str]:
    """The lines of one gauge."""
    return current.Gauge(name, text, samples).lines()


@unless_given(Cluster, current.metrics)
def metrics(answers: Data, expected: Data, verdict: Verdict, now: float) -> str:
    """All gauges in the text format."""
    return current.metrics(as_cluster(answers, expected), verdict, now)


inherit(globals(), current)
