# A bad cable: the service network loses one packet in twenty, on the way in and on the way out.
__drill_where: mailserver
__drill_break: lossy
__drill_mend: rejoin
# TCP hides the loss, and a packet filter causes no link errors.
__drill_alerts: {}
