# The switch towards the Internet dies at the active firewall; it still has the service.
__drill_where: firewall
__drill_break: isolate $outside
__drill_mend: rejoin
__drill_sessions_live: true
__drill_ledger: "{{ __drill_for_a_second }}"
# Monitors only ping the firewalls, and this one may keep answering.
__drill_alerts: {}
