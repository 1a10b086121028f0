"""What a run needs from Ansible and from the control node, checked before its first play; see preflight.py."""

from __future__ import annotations
