"""Timers, limits and predicted outages that follow from a site's objectives."""

from __future__ import annotations
