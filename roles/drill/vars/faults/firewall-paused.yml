# The active firewall stands still for a while, and then believes for a moment that it is still active.
__drill_where: firewall
__drill_break: pause
__drill_mend: unpause
__drill_sessions_live: true
__drill_ledger: "{{ __drill_for_a_second }}"
# Monitors only ping the firewalls, and this one may keep answering.
__drill_alerts: {}
