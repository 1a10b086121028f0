"""The scenarios, from easy to hard. Do not read on if you want to play them."""

import dataclasses
import random

from . import faults
from .cluster import Cluster

NUMBERS = range(1, 11)


@dataclasses.dataclass(frozen=True)
class Scenario:
    """The hints go from where to look to what to do. ``alert`` is the page that starts the game."""

    causes: list[faults.Fault]
    hints: list[str]
    alert: str = "ServiceDown"


def scenarios(cluster: Cluster, seed: int) -> dict[int, Scenario]:
    """All scenarios by number. The seed chooses the seat, port and load balancer where they can vary."""
    rng = random.Random(seed)
    balancers, servers = cluster.group("loadbalancers"), cluster.group("mailservers")
    holders = cluster.seats[rng.choice(sorted(cluster.seats))][:2]
    dead, *survivors = rng.sample(balancers, len(balancers))
    return {
        1: Scenario(
            [faults.stopped(balancers, "haproxy")],
            [
                "All services fail together. What do they have in common?",
                "Check the daemons of the load balancers.",
                "Run `systemctl start haproxy` on each load balancer.",
            ],
        ),
        2: Scenario(
            [faults.stopped(holders, "dovecot")],
            [
                "Only some users are affected. Which nodes hold their seat?",
                f"Check the daemons of {' and '.join(holders)}.",
                "Run `systemctl start dovecot` on both holders of the seat.",
            ],
            "SeatDown",
        ),
        3: Scenario(
            [faults.masked(balancers, "keepalived")],
            [
                "Which node has the service VIPs?",
                "Read `systemctl status keepalived` on a load balancer.",
                "Run `systemctl unmask keepalived` on each load balancer, and start it.",
            ],
        ),
        4: Scenario(
            [faults.drained(servers)],
            [
                "All daemons run. Why does HAProxy use no server?",
                f"Run `{faults.MAINTENANCE} status` on a mail server.",
                f"Run `{faults.MAINTENANCE} exit` on each mail server.",
            ],
        ),
        5: Scenario(
            [faults.hung(servers, "postfix")],
            [
                "A unit that is active need not answer.",
                "Look at the process states in `ps ax` on a mail server. Remedies leave a hang on all nodes to you.",
                "Kill and restart Postfix on each mail server, as in the runbook RemedyExhausted.",
            ],
        ),
        6: Scenario(
            [
                faults.misconfigured(
                    servers, "postfix", "/etc/postfix/main.cf", "unix:/run/ha-mail-queue", "unix:/run/queue"
                )
            ],
            [
                "Postfix runs, but HAProxy uses no server. Which step of its check fails, according to its log?",
                "Compare `postconf -x smtpd_milters` with the sockets in /run.",
                "Set the milter's path to /run/ha-mail-queue-journal on each mail server, and reload Postfix.",
            ],
        ),
        7: Scenario(
            [faults.misconfigured(servers, "postfix", "/etc/postfix/main.cf", "tls/service.", "tls/node.")],
            [
                "Read the client's error in `journalctl -u ha-mail-prober` on a monitor.",
                "For which names is the certificate that Postfix presents valid?",
                "Put service.key and service.crt into smtpd_tls_chain_files on each mail server, and reload Postfix.",
            ],
        ),
        8: Scenario(
            [faults.other_table_drops(balancers, f"tcp dport {rng.choice([25, 465, 993])}")],
            [
                "One port times out. How far do its packets get?",
                "Run `nft list tables` on a load balancer.",
                "Run `nft delete table inet hardening` on each load balancer.",
            ],
        ),
        9: Scenario(
            [
                faults.misconfigured(
                    survivors, "haproxy", "/etc/haproxy/haproxy.cfg", "option tcplog", "option tpclog", apply="stop"
                ),
                faults.powered_off([dead]),
            ],
            [
                "One lost machine causes no outage. Why did the failover not help?",
                f"Run `haproxy -c -f /etc/haproxy/haproxy.cfg` on {survivors[0]}.",
                f"Correct the typo and start HAProxy. Then run `lab/podman start {cluster.name}-{dead}`.",
            ],
        ),
        10: Scenario(
            [faults.delivery_blocked(servers), faults.host_firewall_drops(servers, "tcp dport 10993")],
            [
                "The page shows one of two faults. Does accepted mail arrive?",
                "Run `/usr/local/lib/ha-mail/host-firewall status` and `postqueue -p` on a mail server.",
                "On each mail server, reload ha-mail-host-firewall, give /run/dovecot/lmtp-postfix mode 660 and "
                "/run/ha-mail-lmtp mode 700, and run `postqueue -f`.",
            ],
        ),
    }
