"""Installation of the Python project in node/ on a node."""

from __future__ import annotations
