"""Pending upgrades and restarts of a node, and the verdict of a drill."""

from __future__ import annotations
