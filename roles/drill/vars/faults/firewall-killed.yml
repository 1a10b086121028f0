# The active firewall dies; its peer knows the connections.
__drill_where: firewall
__drill_break: kill
__drill_mend: "on"
__drill_sessions_live: true
__drill_ledger: "{{ __drill_for_a_second }}"
__drill_alerts: {NodeUnreachable: 30, FirewallDown: 350}
