"""Rolling upgrades, child playbooks, AWX jobs and the accounts of drills."""

from __future__ import annotations
