"""The firewall pair: one policy, a dialect for each platform, and changes with a timed rollback."""

from __future__ import annotations
