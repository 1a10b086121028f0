# The validating resolver of a mail server is frozen until its watchdog restarts it.
__drill_where: mailserver
__drill_break: systemctl kill --signal=STOP unbound
__drill_mend: systemctl kill --signal=CONT unbound
__drill_alerts: {}
