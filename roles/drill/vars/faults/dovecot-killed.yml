# Every process of Dovecot dies.
__drill_where: mailserver
__drill_break: systemctl kill --signal=KILL dovecot
__drill_mend: systemctl start dovecot
__drill_alerts: {DaemonRestarted name=dovecot.service: 10}
