# The service that copies accepted mail stands still: Postfix still gets its connections, and no answer. systemd starts it anew after 15 s.
__drill_where: mailserver
__drill_least: 30
__drill_break: systemctl kill --signal=STOP ha-mail-queue-journal
__drill_mend: systemctl kill --signal=CONT ha-mail-queue-journal
__drill_alerts: {DaemonRestarted name=ha-mail-queue-journal.service: 25}
