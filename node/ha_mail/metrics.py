"""Metrics in Prometheus's text format, through python3-prometheus-client."""

from collections.abc import Iterable, Mapping
from typing import Any

Values = Mapping[tuple[str, ...], float]


class Gauges:
    """The values of one scrape: gauges, and counters that the caller keeps."""

    def __init__(self, namespace: str) -> None:
        from prometheus_client import core, exposition  # noqa: PLC0415 - slow to import, and only a scrape needs it

        self._core, self._exposition, self._namespace = core, exposition, namespace
        self._families: list[Any] = []

    def add(self, name: str, description: str, labels: Iterable[str], values: Values) -> None:
        """Add a gauge. The keys of ``values`` are the values of the labels; () if it has none."""
        self._add(self._core.GaugeMetricFamily(f"{self._namespace}_{name}", description, labels=list(labels)), values)

    def add_counter(self, name: str, description: str, labels: Iterable[str], values: Values) -> None:
        """The same for a counter, whose name ends in ``_total``."""
        self._add(self._core.CounterMetricFamily(f"{self._namespace}_{name}", description, labels=list(labels)), values)

    def _add(self, family: Any, values: Values) -> None:
        for label_values, value in values.items():
            family.add_metric([str(one) for one in label_values], value)
        self._families.append(family)

    def collect(self) -> list[Any]:
        """The library's interface of a collector."""
        return self._families

    def text(self) -> str:
        """Return the body of the response."""
        return self._exposition.generate_latest(self).decode()  # type: ignore[arg-type,unused-ignore]
