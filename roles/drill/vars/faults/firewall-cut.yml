# The switch towards the service dies at the active firewall; it still has the Internet.
__drill_where: firewall
__drill_break: isolate $inside
__drill_mend: rejoin
__drill_sessions_live: true
__drill_ledger: "{{ __drill_for_a_second }}"
__drill_alerts: {NodeUnreachable: 30, FirewallDown: 350}
