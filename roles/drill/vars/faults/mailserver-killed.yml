# The machine dies; its kernel still closes what was open, so that peers see it at once.
__drill_where: mailserver
__drill_break: kill
__drill_mend: "on"
__drill_ledger: "{{ __drill_for_submission }}"
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
