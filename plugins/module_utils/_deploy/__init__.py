"""What the module deploy does on a node, and how a later run finds drift."""

from __future__ import annotations
