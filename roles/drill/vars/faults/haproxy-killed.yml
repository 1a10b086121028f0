# Every process of HAProxy dies.
__drill_where: loadbalancer
__drill_break: systemctl kill --signal=KILL haproxy
__drill_mend: systemctl start haproxy
__drill_alerts: {DaemonRestarted name=haproxy.service: 10}
