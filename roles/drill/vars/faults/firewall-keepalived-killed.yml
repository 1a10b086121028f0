# Every process of keepalived dies on the active firewall, and takes no address down; systemd starts it again.
__drill_where: firewall
__drill_break: systemctl kill --signal=KILL keepalived
__drill_mend: systemctl start keepalived
__drill_sessions_live: true
__drill_ledger: "{{ __drill_for_a_second }}"
# Monitors only ping the firewalls, and this one may keep answering.
__drill_alerts: {}
