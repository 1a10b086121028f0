"""Read and search the mail log of a node."""

from __future__ import annotations
