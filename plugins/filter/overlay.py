# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters for the wiring of the roles overlay and floating_address."""

from __future__ import annotations

import base64
import hmac
from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._topology import overlay


def wireguard_keys(host: str, secret: str) -> dict[str, str]:
    """The key pair of a host, derived from the site's secret; one host's keys reveal nothing about another's."""
    # Imported here, so that check-inventory.yml can report a missing library.
    from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey  # noqa: PLC0415

    private = hmac.digest(secret.encode(), f"wireguard {host}".encode(), "sha256")
    public = X25519PrivateKey.from_private_bytes(private).public_key().public_bytes_raw()
    return {"private": base64.b64encode(private).decode(), "public": base64.b64encode(public).decode()}


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Name to function."""
        return {
            "overlay_members": overlay.members,
            "floating_addresses": overlay.floating_addresses,
            "floating_vips": overlay.floating_vips,
            "wireguard_keys": wireguard_keys,
        }
