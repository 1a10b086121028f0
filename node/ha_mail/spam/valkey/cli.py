"""Operates this node's part of the Valkey replica set.

valkey-node primary            prints the name of the primary's node; fails if there is no working primary
valkey-node cli [ARGUMENT...]  runs valkey-cli on the local server, logged in as its administrator
valkey-node agent|prepare-sentinel|hand-over|reload-certificates      for the units
"""

import os
import sys

from ha_mail import Problem
from ha_mail.spam.valkey import agent, handover, sentinel, settings
from ha_mail.spam.valkey.cluster import SERVER_SOCKET, Cluster


def main(arguments: list[str]) -> None:
    """Run a command."""
    config = settings.read()
    cluster = Cluster(config)
    match arguments:
        case ["primary"]:
            view = cluster.consensus(cluster.views())
            if view.is_down:
                raise Problem(f"The primary {config.name(view.primary)} is down. Wait for the failover, or start it.")
            print(config.name(view.primary))
        case ["cli", *options]:
            os.environ["REDISCLI_AUTH"] = config.password
            os.execv("/usr/bin/valkey-cli", ["valkey-cli", "-e", "-s", SERVER_SOCKET, *options])
        case ["agent"]:
            agent.Agent(cluster).run()
        case ["prepare-sentinel"]:
            sentinel.prepare(cluster)
        case ["hand-over"]:
            handover.hand_over(cluster)
        case ["reload-certificates"]:
            cluster.local.call("CONFIG", "SET", "tls-cert-file", f"{settings.TLS}/{config.server_identity}.crt")
        case _:
            sys.exit(__doc__)
