"""Ansible's settings for a playbook run that must not depend on those of the caller."""

from __future__ import annotations

import os

from . import ROOT
from .commands import Argument


def isolated(**settings: Argument) -> dict[str, Argument | None]:
    """Changes to the environment: this checkout's ansible.cfg, no colour, `settings`, and no other ANSIBLE_ variable."""
    inherited = dict.fromkeys(name for name in os.environ if name.startswith("ANSIBLE_"))
    return {**inherited, "ANSIBLE_CONFIG": ROOT / "ansible.cfg", "ANSIBLE_NOCOLOR": "1", **settings}
