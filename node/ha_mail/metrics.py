"""Metrics in Prometheus's text format, through python3-prometheus-client."""

from collections.abc import Iterable, Mapping


class Gauges:
    """The values of one scrape."""

    def __init__(self, namespace: str) -> None:
        import prometheus_client  # noqa: PLC0415 - slow to import, and only a scrape needs it

        self._client, self._namespace = prometheus_client, namespace
        self._registry = prometheus_client.CollectorRegistry()

    def add(self, name: str, description: str, labels: Iterable[str], values: Mapping[tuple[str, ...], float]) -> None:
        """Add a gauge. The keys of ``values`` are the values of the labels; () if it has none."""
        gauge = self._client.Gauge(name, description, labels, namespace=self._namespace, registry=self._registry)
        for label_values, value in values.items():
            (gauge.labels(*label_values) if label_values else gauge).set(value)

    def text(self) -> str:
        """Return the body of the response."""
        return self._client.generate_latest(self._registry).decode()
