# The etcd member on the node of the database leader dies.
__drill_where: database
__drill_break: systemctl kill --signal=KILL etcd
__drill_mend: systemctl start etcd
__drill_alerts: {DaemonRestarted name=etcd.service: 10}
