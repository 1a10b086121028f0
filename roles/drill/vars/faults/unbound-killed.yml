# The validating resolver of a mail server dies.
__drill_where: mailserver
__drill_break: systemctl kill --signal=KILL unbound
__drill_mend: systemctl start unbound
__drill_alerts: {DaemonRestarted name=unbound.service: 10}
