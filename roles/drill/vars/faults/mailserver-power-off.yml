# The plug is pulled: not even a closing packet gets out.
__drill_where: mailserver
__drill_break: "off"
__drill_mend: "on"
__drill_ledger: "{{ __drill_for_submission }}"
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
