# The plug of the active firewall is pulled.
__drill_where: firewall
__drill_break: "off"
__drill_mend: "on"
__drill_sessions_live: true
__drill_ledger: "{{ __drill_for_a_second }}"
__drill_alerts: {NodeUnreachable: 30, FirewallDown: 350}
