# The file of a fault sets __drill_where, __drill_break, __drill_mend and __drill_alerts (see the README), and may set:
# __drill_nodes: number of nodes that are hit, 1 by default
# __drill_least: seconds that the fault needs at least to take effect
# __drill_ledger: settings of the ledger for this fault (ledger_overrides), for budgets that need more frequent probes
# __drill_packages, __drill_prepare: what the node needs before mail is watched; __drill_restore undoes the latter
# __drill_sessions_live: whether open sessions have to survive
# __drill_closed: services that have to refuse, with the seconds after the fault from which on, until it is repaired
# __drill_closed_shared: the same, where the mailservers share a store
# __drill_may_page: pages that may fire, with their earliest time in seconds after the drill's first fault
# __drill_find_target: a command for a mail server that prints the name of the node to hit
__drill_find_target: ""
__drill_may_page: {}
__drill_least: 0
__drill_ledger: {}
__drill_nodes: 1
__drill_sessions_live: false
__drill_closed: {}
__drill_closed_shared: {}
__drill_packages: []
__drill_prepare: ""
__drill_restore: ""
