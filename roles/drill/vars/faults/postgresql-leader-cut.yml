# The service network does not reach the leader any more, not even ARP does.
__drill_where: database
__drill_break: isolate
__drill_mend: rejoin
__drill_ledger: "{{ __drill_for_submission }}"
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
