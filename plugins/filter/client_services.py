"""Filters over plugin_utils/_topology/client_services.py for services.yml and the wiring."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._topology import client_services


class FilterModule:
    """Expose what follows from the entries of client services to templates."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "client_services": client_services.client_services,
            "client_flows": client_services.client_flows,
            "service_ports": client_services.service_ports,
            "service_endpoints": client_services.service_endpoints,
            "seat_endpoints": client_services.seat_endpoints,
            "port_options": client_services.port_options,
            "only_keys": client_services.only_keys,
        }
