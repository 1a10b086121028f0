# The machine dies; its kernel still closes what was open, so that peers see it at once.
__drill_where: mailserver
__drill_break: kill
__drill_mend: "on"
# As with loadbalancer-killed: submission has 1 s, and is asked often enough to tell.
__drill_ledger: {rate: 1, probe_interval: {submission: 0.35}}
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
