"""Health checks that run on a node, and parsers for the answers of its daemons."""

from __future__ import annotations
