# The service network does not reach the node any more, not even ARP does; it keeps on believing in itself.
__drill_where: mailserver
__drill_break: isolate
__drill_mend: rejoin
# As with loadbalancer-killed: submission has 1 s, and is asked often enough to tell.
__drill_ledger: {rate: 1, probe_interval: {submission: 0.35}}
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
