# The machine dies; its kernel still closes what was open, so that peers see it at once.
__drill_where: loadbalancer
__drill_break: kill
__drill_mend: "on"
__drill_ledger: "{{ __drill_for_a_second }}"
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
