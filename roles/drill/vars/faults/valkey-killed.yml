# Valkey's primary dies.
__drill_where: mailserver
__drill_find_target: /usr/local/lib/ha-mail/valkey-node primary
__drill_break: systemctl kill --signal=KILL ha-mail-valkey
__drill_mend: systemctl start ha-mail-valkey
__drill_alerts: {DaemonRestarted name=ha-mail-valkey.service: 10}
