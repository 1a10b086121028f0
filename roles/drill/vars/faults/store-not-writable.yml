# The mounted store hangs on this node: its client stands still, so that no write comes back.
__drill_where: mailserver
__drill_break: systemctl kill --signal=STOP mail-store
__drill_mend: systemctl kill --signal=CONT mail-store
__drill_alerts: {AddressMoved: 35}
