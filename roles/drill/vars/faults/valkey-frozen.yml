# Valkey's primary is frozen.
__drill_where: mailserver
__drill_find_target: /usr/local/lib/ha-mail/valkey-node primary
__drill_break: systemctl kill --signal=STOP ha-mail-valkey
__drill_mend: systemctl kill --signal=CONT ha-mail-valkey
__drill_alerts: {}
