# The daemon that rewrites the senders of forwards dies.
__drill_where: mailserver
__drill_break: systemctl kill --signal=KILL postsrsd
__drill_mend: systemctl start postsrsd
__drill_alerts: {DaemonRestarted name=postsrsd.service: 10}
