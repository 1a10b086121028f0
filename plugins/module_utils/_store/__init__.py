"""The mail store as one node sees it: mounts, GlusterFS, replicas and the stored placement."""

from __future__ import annotations
