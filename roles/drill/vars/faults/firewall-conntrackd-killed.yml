# The daemon that tells the standby of connections dies; systemd starts it again, and it has to catch up.
__drill_where: firewall
__drill_break: systemctl kill --signal=KILL conntrackd
__drill_mend: systemctl start conntrackd
__drill_sessions_live: true
# Monitors only ping the firewalls, and this one may keep answering.
__drill_alerts: {}
