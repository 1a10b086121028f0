# The cases of rules/events.yml.j2, written as in alerts.yml.
NodeUnreachable:
  - {at: 0, series: {ha_mail_node_answered: [0, 1]}}
  - {at: 0, series: {ha_mail_firewall_reachable: [0, 1]}}
AddressMoved:
  - at: 1
    series:
      ha_mail_address_holder{address="vip1"}: 1 stale
      ha_mail_address_holder{address="vip1",node="other"}: [_ 1, _ 0]
      ha_mail_address_holder{address="vip2",node="other"}: 1
MailServerMarkedDown:
  - at: 1
    labels: {node: mail1}
    series:
      haproxy_server_check_up_down_total{proxy="health_dovecot",server="mail1"}: [3 4, 3 0]
DaemonRestarted:
  - at: 1
    labels: {node: n, name: etcd.service}
    series: {'node_systemd_service_restart_total{name="etcd.service"}': [0 1, 2 0]}
  - at: 1
    labels: {node: n, name: postgresql}
    series: {'patroni_postmaster_start_time{name="n"}': [5 50, 5 5]}
DatabaseLeaderChanged:
  - {at: 1, labels: {}, series: {patroni_primary: [0 1, 1 1]}}
CheckFailed:
  - {at: 0, labels: {node: n, check: mail_store}, series: {'ha_mail_check_ok{check="mail_store"}': [0, 1]}}
  - at: 0
    labels: {node: n, check: haproxy}
    series: {'ha_mail_check_ok{check="haproxy"}': 0, 'ha_mail_check_cpu_seconds{check="haproxy"}': [0.002, 0]}
