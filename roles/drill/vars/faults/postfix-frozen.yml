# Postfix stands still: the kernel still takes connections for it, nobody answers them.
__drill_where: mailserver
__drill_break: systemctl kill --signal=STOP postfix
__drill_mend: systemctl kill --signal=CONT postfix
__drill_alerts: {MailServerMarkedDown: 15}
