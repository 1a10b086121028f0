"""Read an inventory and check it before a host is touched; rules.py lists the rules."""

from __future__ import annotations
