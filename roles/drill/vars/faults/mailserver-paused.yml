# The machine stands still, as a virtual one does while it is moved or its host is overloaded; its kernel may still acknowledge.
__drill_where: mailserver
__drill_break: pause
__drill_mend: unpause
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
