# The process that serves this node's copy of the store dies; nothing starts it again before it is told to.
__drill_where: mailserver
__drill_break: pkill -KILL -x glusterfsd
__drill_mend: start_brick
__drill_alerts: {CheckFailed check=mail_store: 90}
