"""Acknowledge alerts and test receivers on a monitor."""

from __future__ import annotations
