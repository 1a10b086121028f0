# No fault, but work that is planned: another member becomes leader.
__drill_where: database
__drill_break: patronictl -c /etc/patroni/config.yml switchover --force
__drill_mend: "true"
__drill_alerts: {DatabaseLeaderChanged: 15}
