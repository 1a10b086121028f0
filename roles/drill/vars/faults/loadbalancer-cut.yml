# The service network does not reach the node any more, not even ARP does; it keeps on believing in itself.
__drill_where: loadbalancer
__drill_break: isolate
__drill_mend: rejoin
__drill_ledger: "{{ __drill_for_a_second }}"
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
