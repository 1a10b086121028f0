# No fault, but work that is planned: the other firewall becomes active.
__drill_where: firewall
__drill_break: switchover
__drill_mend: nothing
__drill_sessions_live: true
__drill_ledger: "{{ __drill_for_a_second }}"
# Monitors only ping the firewalls, and this one may keep answering.
__drill_alerts: {}
