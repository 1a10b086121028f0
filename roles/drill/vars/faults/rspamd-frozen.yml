# rspamd is frozen, so Postfix on its node greets no client.
__drill_where: mailserver
__drill_break: systemctl kill --signal=STOP rspamd
__drill_mend: systemctl kill --signal=CONT rspamd
__drill_alerts: {MailServerMarkedDown: 15}
