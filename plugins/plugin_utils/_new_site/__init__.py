"""Shared by mail.ha.new_site and tools/new-site. Standard library only: the latter runs before tools/environment."""

from __future__ import annotations
