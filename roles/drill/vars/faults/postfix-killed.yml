# Every process of Postfix dies.
__drill_where: mailserver
__drill_break: systemctl kill --signal=KILL postfix
__drill_mend: systemctl start postfix
__drill_alerts: {DaemonRestarted name=postfix.service: 10}
