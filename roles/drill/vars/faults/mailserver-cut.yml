# The service network does not reach the node any more, not even ARP does; it keeps on believing in itself.
__drill_where: mailserver
__drill_break: isolate
__drill_mend: rejoin
__drill_ledger: "{{ __drill_for_submission }}"
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
