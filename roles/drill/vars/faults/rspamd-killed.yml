# Every process of rspamd dies.
__drill_where: mailserver
__drill_break: systemctl kill --signal=KILL rspamd
__drill_mend: systemctl start rspamd
__drill_alerts: {DaemonRestarted name=rspamd.service: 10}
