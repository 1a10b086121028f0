"""Members, addresses and ports of a site."""

from __future__ import annotations
