# The plug is pulled: not even a closing packet gets out.
__drill_where: loadbalancer
__drill_break: "off"
__drill_mend: "on"
__drill_ledger: "{{ __drill_for_a_second }}"
__drill_alerts: {NodeUnreachable: 30, NodeDown: 120}
