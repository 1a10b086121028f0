"""What several tests of rendered configuration share. Their checkers run in the container that RENDER_NODE names."""

from __future__ import annotations

import os

import pytest
import yaml

from ansible_collections.mail.ha.plugins.plugin_utils._topology import client_services

from . import ROOT, commands, nodes

OURS = yaml.safe_load((ROOT / "playbooks/group_vars/all/services.yml").read_text(encoding="utf-8"))
PORTS = client_services.service_ports(OURS["mail_services"]) | OURS["mail_cluster_ports"]


def render_node() -> str:
    """The name of the container."""
    name = os.environ.get("RENDER_NODE")
    if not name:
        pytest.fail("RENDER_NODE is not set: name a running container that has the checker, such as lab-mail1")
    return name


def check_nftables(text: str) -> tuple[int, str]:
    """The exit code and the errors of `nft -c`."""
    argv = nodes.exec_command(render_node(), "nft", "-c", "-f", "-", has_input=True)
    done = commands.run(*argv, stdin=text, check=False, timeout=None)
    return done.returncode, done.stderr
