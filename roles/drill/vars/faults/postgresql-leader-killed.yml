# The postmaster of the leader dies; its Patroni is there and sees it.
__drill_where: database
__drill_break: kill -KILL "$(head -n 1 /var/lib/postgresql/*/main/postmaster.pid)"
__drill_mend: systemctl start patroni
__drill_alerts: {DaemonRestarted name=postgresql: 20}
