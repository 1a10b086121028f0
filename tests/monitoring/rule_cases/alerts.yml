# Cases by alert. A series is a constant, promtool's notation with one sample a minute, or a pair of these:
# [makes the alert fire, does not]. Series get node="n" unless they name a node, as a monitor's own series do.
# at: the first minute at which the alert fires; labels: all of its labels but the severity, by default {node: n}.
ServiceDown:
  - {at: 0, labels: {service: smtp}, series: {'ha_mail_probe_down_seconds{service="smtp"}': [30, 29]}}
  - {at: 0, labels: {service: submission}, series: {'ha_mail_probe_down_seconds{service="submission"}': [30, 29]}}
  - {at: 0, labels: {service: imap}, series: {'ha_mail_probe_down_seconds{service="imap"}': [30, 29]}}
  - {at: 0, labels: {service: round_trip}, series: {'ha_mail_probe_down_seconds{service="round_trip"}': [300, 299]}}
  - at: 0  # all seats, not one dead seat and a failover
    labels: {service: imap}
    series:
      ha_mail_probe_down_seconds{service="imap"}: 30
      ha_mail_probe_seat_down_seconds{seat="seat01"}: 30
      ha_mail_probe_seat_down_seconds{seat="seat02"}: [8, 7]
  - at: 3  # deliveries still fail after the seat has returned
    labels: {service: round_trip}
    series:
      ha_mail_probe_down_seconds{service="round_trip"}: 300
      ha_mail_probe_seat_down_seconds: [300 0x3, 300]
  - at: 5  # many short outages
    labels: {service: smtp}
    series:
      ha_mail_probe_down_seconds{service="smtp"}: 20
      ha_mail_probe_seconds_total{service="smtp",state="bad"}: [0+25x5, 0+23x5]
  - at: 0  # a stopped prober's last result counts only while no other prober runs
    labels: {service: smtp}
    series:
      ha_mail_probe_down_seconds{service="smtp"}: 40
      ha_mail_probe_time_seconds: -200
      node_textfile_mtime_seconds{node="other",file="/run/ha-mail-metrics/prober.prom"}: [-200, 0]
SeatDown:
  - {at: 0, labels: {seat: seat01}, series: {'ha_mail_probe_seat_down_seconds{seat="seat01"}': [30, 29]}}
ObjectiveMissed:
  - at: 0
    labels: {service: imap}
    series:
      ha_mail_probe_last_outage_seconds{service="imap"}: [8, 7]
      ha_mail_probe_last_outage_end_timestamp_seconds{service="imap"}: 0
ObjectiveKept:
  - at: 2
    labels: {service: smtp}
    series:
      ha_mail_probe_last_outage_seconds{service="smtp"}: [5, 6]
      ha_mail_probe_last_outage_end_timestamp_seconds{service="smtp"}: 0
  - at: 2
    labels: {service: smtp}
    series:
      ha_mail_probe_last_outage_seconds{service="smtp"}: 2
      ha_mail_probe_last_outage_end_timestamp_seconds{service="smtp"}: [-779, -780]
  - at: 2
    labels: {service: smtp}
    series:
      ha_mail_probe_last_outage_seconds{service="smtp"}: [2 2 2, 0 0 2]
      ha_mail_probe_last_outage_end_timestamp_seconds{service="smtp"}: 0
ErrorBudgetBurning:
  - at: 2
    labels: {service: smtp}
    series:
      ha_mail_probe_seconds_total{service="smtp",state="bad"}: [0 0 32, 0 0 31]
      ha_mail_error_budget_seconds: 315
ErrorBudgetSpent:
  - {at: 0, labels: {}, series: {ha_mail_error_budget_spent_seconds: [315, 314], ha_mail_error_budget_seconds: 315}}
NodeInMaintenance:
  - {at: 0, series: {ha_mail_node_in_maintenance: [1, 0]}}
  - {at: 0, series: {ha_mail_maintenance: 1, ha_mail_remedy_drained: [0, 1]}}
MaintenanceTooLong:
  - {at: 240, series: {ha_mail_node_in_maintenance: [1, 0]}}
NodeDown:
  - {at: 1, series: {'up{job="node"}': 0, 'up{job="health"}': [0, 1]}}
RedundancyExhausted:
  - {at: 10, labels: {}, series: {ha_mail_node_critical: [1, 0], ha_mail_healthy: 0}}
  - {at: 10, labels: {}, series: {ha_mail_node_critical: 1, ha_mail_healthy: [0, 1]}}
  - at: 10
    labels: {}
    series:
      ha_mail_node_critical: 1
      ha_mail_node_in_maintenance{node="drained"}: 1
      ha_mail_node_answered{node="drained"}: 0
      ha_mail_node_answered{node="other"}: [0, 1]
  - {at: 250, labels: {}, series: {ha_mail_node_critical: [1, 0], 'ha_mail_node_in_maintenance{node="forgotten"}': 1}}
  - at: 10
    labels: {}
    series: {ha_mail_node_critical: 1, 'ha_mail_maintenance{node="m"}': 1, 'up{job="dovecot"}': [0, 1]}
  - at: 10
    labels: {}
    series: {ha_mail_node_critical: 1, 'ha_mail_maintenance{node="m"}': 1, ha_mail_store_writable: [0, 1]}
  - at: 10
    labels: {}
    series: {ha_mail_node_critical: 1, 'ha_mail_maintenance{node="m"}': 1, ha_mail_remedy_drained: [1, 0]}
ClusterDegraded:
  - {at: 15, labels: {}, series: {ha_mail_healthy: [0, 1]}}
CheckFailing:
  - {at: 10, labels: {node: n, check: dovecot}, series: {'ha_mail_check_ok{check="dovecot"}': [0, 1]}}
CommandFailing:
  - {at: 5, labels: {node: n, command: Postfix}, series: {'ha_mail_command_ok{command="Postfix"}': [0, 1]}}
Heartbeat:
  - {at: 0, labels: {}, series: {}}
PageEnded:
  - at: 2
    labels: {ended: SeatDown, seat: s}
    series: {'ha_mail_probe_seat_down_seconds{seat="s"}': [60 0 0, 60]}
MonitoringBlind:
  - {at: 11, labels: {}, series: {ha_mail_probe_time_seconds: [0, 0+60x11]}}
  - at: 12
    labels: {}
    series:
      node_textfile_mtime_seconds{node="other",file="/run/ha-mail-metrics/prober.prom"}: [0, 0+60x12]
  - at: 10
    labels: {}
    series:
      node_textfile_mtime_seconds{node="other",file="/run/ha-mail-metrics/prober.prom"}: 0+60x10
      up{node="other",job="prometheus"}: [0, 1]
ProberStale:
  - {at: 3, series: {ha_mail_probe_time_seconds: [-61+60x3, -60+60x3]}}
  - {at: 3, labels: {}, series: {ha_mail_probe_time_seconds: [_, 0+60x3]}}
AvailabilityUnknown:
  - at: 13
    labels: {node: n, service: imap}
    series: {'ha_mail_probe_seconds_total{service="imap",state="unknown"}': [0+60x13, 0+29x13]}
VerdictStale:
  - {at: 3, series: {ha_mail_check_time_seconds: [-121+60x3, -120+60x3]}}
  - {at: 3, labels: {}, series: {ha_mail_check_time_seconds: [_, 0+60x3]}}
MetricsMissing:
  - {at: 5, labels: {node: n, job: etcd}, series: {'up{job="etcd"}': [0, 1], 'up{job="node"}': 1}}
  - {at: 5, labels: {node: n, job: health}, series: {'up{job="health"}': 1, ha_mail_check_ok: [_, 1]}}
  - {at: 5, series: {node_textfile_scrape_error: [1, 0]}}
  - {at: 5, series: {'node_scrape_collector_success{collector="systemd"}': [0, 1]}}
  - at: 5
    series:
      node_filesystem_device_error{device="sda",fstype="xfs",mountpoint="/srv"}: [1, 0]
      node_filesystem_device_error{device="sda",fstype="xfs",mountpoint="/root/bound"}: 1
PrometheusFailing:
  - {at: 5, series: {prometheus_config_last_reload_successful: [0, 1]}}
  - {at: 6, series: {prometheus_rule_evaluation_failures_total: [0+1x6, 7]}}
  - {at: 5, series: {prometheus_notifications_alertmanagers_discovered: [0, 1]}}
AlertmanagerFailing:
  - {at: 10, series: {alertmanager_config_last_reload_successful: [0, 1]}}
  - at: 10
    series: {alertmanager_cluster_members: [1, 2], 'up{job="alertmanager"}': 1, 'up{job="alertmanager",node="m"}': 1}
NotificationsFailing:
  - at: 1
    labels: {node: n, integration: webhook}
    series: {'alertmanager_notifications_failed_total{integration="webhook"}': [0 1, 1]}
  - at: 1
    labels: {node: n, integration: email}
    series:
      'alertmanager_notifications_failed_total{integration="email",receiver_name="a/page"}': [0 1, 1]
      'alertmanager_notifications_failed_total{integration="email",receiver_name="a/failures"}': [0 1, 0 1]
PagesUndeliverable:
  - at: 3
    labels: {}
    series:
      alertmanager_notification_requests_total{receiver_name="a/page"}: 0+2x3
      alertmanager_notification_requests_failed_total{receiver_name="a/page"}: 0+2x3
      alertmanager_notification_requests_total{receiver_name="heartbeat"}: 0+1x3
      alertmanager_notification_requests_total{receiver_name="a/page",node="m"}: [0, 0 1x2]
  - at: 3
    labels: {}
    series:
      alertmanager_notifications_total{receiver_name="a/page",integration="email"}: 0 1x2
      alertmanager_notification_requests_failed_total{receiver_name="a/page"}: 0
      alertmanager_notification_requests_total{receiver_name="a/page"}: [0, 0 1x2]
  - at: 3  # a stalled mail relay, but not a shared message whose last alert has ended
    labels: {}
    series:
      alertmanager_notifications_total{receiver_name="a/page",integration="email"}: [0 1x2, 0]
      alertmanager_notifications_total{receiver_name="b/page",integration="webhook"}: 0 1x2
  - at: 43  # receiver b repeats hourly, and has accepted the page or not
    labels: {}
    series:
      alertmanager_notification_requests_total{receiver_name="a/page"}: 0x40 2+2x3
      alertmanager_notification_requests_failed_total{receiver_name="a/page"}: 0x40 2+2x3
      alertmanager_notification_requests_total{receiver_name="b/page"}: [0, 0 1x43]
      alertmanager_notification_requests_failed_total{receiver_name="b/page"}: 0
  - at: 43  # an earlier success does not excuse the same receiver's failures
    labels: {}
    series:
      alertmanager_notifications_total{receiver_name="a/page"}: 0 1x39 3+2x3
      alertmanager_notification_requests_total{receiver_name="a/page"}: 0 1x39 3+2x3
      alertmanager_notification_requests_failed_total{receiver_name="a/page"}: [0x40 2+2x3, 0]
FirewallDown:
  - {at: 5, series: {ha_mail_firewall_answered: [0, 1]}}
  - {at: 5, series: {ha_mail_firewall_answered: 0, ha_mail_firewall_reachable: [_, 1]}}
  - {at: 5, series: {ha_mail_firewall_reachable: [0, 1]}}
FirewallPairDegraded:
  - {at: 5, labels: {}, series: {ha_mail_firewall_active: 1, 'ha_mail_firewall_active{node="m"}': [1, 0]}}
  - {at: 5, labels: {}, series: {ha_mail_firewall_in_sync: [0, 1]}}
UplinkDown:
  - {at: 5, labels: {node: n, uplink: eth1}, series: {'ha_mail_firewall_uplink_up{uplink="eth1"}': [0, 1]}}
  - {at: 5, labels: {node: n, provider: a}, series: {'ha_mail_firewall_provider_alive{provider="a"}': [0, 1]}}
FirewallCheckStale:
  - at: 90
    series:
      ha_mail_firewall_reachable: 1
      ha_mail_firewall_active: 0
      ha_mail_firewall_check_time_seconds{node="monitor"}: [0, 1]
  - at: 30
    series: {ha_mail_firewall_reachable: 1, ha_mail_firewall_active: [_, 0], ha_mail_firewall_check_time_seconds: 0}
  - at: 90  # an appliance, which is not pinged
    series: {ha_mail_firewall_answered: 1, ha_mail_firewall_active: 1, ha_mail_firewall_check_time_seconds: [0, 1]}
  - at: 30  # and was never checked
    series: {ha_mail_firewall_active: [_, 1], ha_mail_firewall_check_time_seconds: [_, 0]}
CpuHigh:
  - {at: 31, series: {'node_cpu_seconds_total{mode="idle"}': [0+11x31, 0+13x31]}}
MemoryLow:
  - {at: 10, series: {node_memory_MemAvailable_bytes: [9, 10], node_memory_MemTotal_bytes: 100}}
DiskFull:
  - at: 10
    labels: {node: n, mountpoint: /}
    series: {'node_filesystem_avail_bytes{mountpoint="/"}': [1, 2], 'node_filesystem_size_bytes{mountpoint="/"}': 100}
  - {at: 11, series: {node_filesystem_avail_bytes: [240-1x11, 260-1x11], node_filesystem_size_bytes: 1000}}
DiskSpaceLow:
  - at: 30
    labels: {node: n, mountpoint: /}
    series: {'node_filesystem_avail_bytes{mountpoint="/"}': [19, 20], 'node_filesystem_size_bytes{mountpoint="/"}': 100}
  - {at: 1470, series: {node_filesystem_avail_bytes: [11000-1x1470, 12000-1x1470], node_filesystem_size_bytes: 20000}}
InodesLow:
  - at: 10
    labels: {node: n, mountpoint: /}
    series: {'node_filesystem_files_free{mountpoint="/"}': [19, 20], 'node_filesystem_files{mountpoint="/"}': 100}
FilesystemReadOnly:
  - at: 5
    labels: {node: n, device: sda}
    series:
      node_filesystem_readonly{device="sda",fstype="ext4",mountpoint="/"}: [1, 0]
      node_filesystem_readonly{device="sda",fstype="ext4",mountpoint="/bound"}: 1
  - {at: 5, labels: {node: n, device: sda}, series: {'ha_mail_filesystem_errors{device="sda"}': [1, 0]}}
LinkErrors:
  - at: 20
    labels: {node: n, device: eth0}
    series:
      node_network_receive_errs_total{device="eth0"}: [0+4x20, 0+2x20]
      node_network_transmit_errs_total{device="eth0"}: 0+3x20
ClockUnsynchronized:
  - {at: 10, series: {'ha_mail_command_ok{command="clock"}': [0, 1]}}
UnitRestarting:
  - {at: 1, labels: {node: n, name: a}, series: {'node_systemd_service_restart_total{name="a"}': [0 4, 0 3]}}
UnitFailed:
  - at: 15
    labels: {node: n, name: ha-mail-backup.service}
    series: {'node_systemd_unit_state{name="ha-mail-backup.service",state="failed"}': [1, 0]}
SecurityUpdatesPending:
  - {at: 2880, labels: {}, series: {ha_mail_security_updates_pending: [3 _x30 3x2848, 0]}}  # with a reboot
RestartPending:
  - {at: 1440, labels: {}, series: {ha_mail_services_outdated: [2, 0], ha_mail_reboot_required: 0}}
  - {at: 1440, labels: {}, series: {ha_mail_services_outdated: 0, ha_mail_reboot_required: [1, 0]}}
UpdatesUnknown:
  - {at: 1440, series: {ha_mail_security_list_timestamp_seconds: [-691201, -691140]}}
HardwareDegraded:
  - at: 5
    labels: {node: n, kind: raid, name: md0}
    series:
      ha_mail_hardware_expected{kind="raid",name="md0"}: 2
      ha_mail_hardware_working{kind="raid",name="md0"}: [1, 2]
  - {at: 5, series: {ha_mail_hardware_expected: 2, ha_mail_hardware_working: [_, 3]}}
CertificateExpiring:
  - {at: 10, series: {ha_mail_certificate_days_left: [20, 21]}}
  - {at: 10, series: {ha_mail_node_certificate_expiry_timestamp_seconds: [1814399, 1814400]}}
InternalCAExpiring:
  - {at: 10, labels: {}, series: {ha_mail_ca_expiry_timestamp_seconds: [7775999, 7776000]}}
LocalMailDelayed:
  - {at: 5, series: {'ha_mail_check_ok{check="postfix_queue"}': [0, 1]}}
QueueLong:
  - {at: 15, series: {ha_mail_queue_messages: [1001, 1000], 'ha_mail_queue_messages{queue="hold"}': 5}}
QueueOld:
  - {at: 15, series: {'ha_mail_queue_oldest_seconds{queue="deferred"}': [14401, 14400]}}
RelayFailing:
  - at: 7  # for one mail server, while the other relay works
    labels: {relay: one}
    series:
      ha_mail_relay_up{relay="one"}: [0, 1]
      ha_mail_relay_up{relay="one",node="m"}: 1
      ha_mail_relay_up{relay="two"}: 1
MailStoreUnhealthy:
  - {at: 5, series: {ha_mail_store_writable: [0, 1], 'ha_mail_maintenance{node="m"}': 1}}
  - {at: 5, series: {'ha_mail_check_ok{check="mail_store"}': [0, 1]}}
MailStoreSlow:
  - {at: 10, series: {ha_mail_store_write_seconds: [1.1, 1]}}
MailboxesSingleCopy:
  - {at: 10, series: {ha_mail_replicator_degraded: [1, 0]}}
  - {at: 10, series: {ha_mail_replicator_different: [1, 0], 'ha_mail_maintenance{node="m"}': 1}}
ReplicationLag:
  - {at: 5, labels: {node: n, peer: m}, series: {'ha_mail_replicator_peer_oldest{peer="m"}': [31, 30]}}
  - {at: 5, labels: {node: n, peer: m}, series: {'ha_mail_replicator_further_oldest{peer="m"}': [3601, 3600]}}
MessagesDamaged:
  - {at: 1, series: {ha_mail_replicator_messages_lost: [0 1, 1 0]}}
QueueJournalUnhealthy:
  - {at: 5, series: {'ha_mail_command_ok{command="copies of accepted mail"}': [0, 1]}}
DatabaseLeaderMissing:
  - {at: 1, labels: {}, series: {ha_mail_database_leader: [0, 1]}}
  - {at: 1, labels: {}, series: {ha_mail_database_leader: [_, 1], ha_mail_check_time_seconds: 0}}
DatabaseLag:
  - {at: 5, series: {ha_mail_database_lag_bytes: [1048577, 1048576]}}
  - {at: 5, series: {ha_mail_database_replay_seconds: [31, 30]}}
DatabaseUnhealthy:
  - {at: 10, series: {'ha_mail_check_ok{check="patroni"}': [0, 1]}}
EtcdUnhealthy:
  - {at: 5, series: {etcd_server_has_leader: [0, 1]}}
  - {at: 5, series: {'ha_mail_check_ok{check="etcd"}': [0, 1]}}
EtcdUnstable:
  - {at: 1, labels: {}, series: {etcd_server_leader_changes_seen_total: [0 6, 0 5]}}
BackendEmpty:
  - {at: 2, labels: {node: n, service: smtp}, series: {'ha_mail_service_servers{service="smtp"}': [0, 1]}}
SessionsNearLimit:
  - at: 5
    labels: {node: n, proxy: imaps}
    series:
      haproxy_frontend_current_sessions{proxy="imaps"}: [81, 80]
      haproxy_frontend_limit_sessions{proxy="imaps"}: 100
SplitBrain:
  - {at: 2, labels: {address: seat01}, series: {'ha_mail_address_masters{address="seat01"}': [2, 1]}}
AddressWithoutMaster:
  - {at: 5, labels: {address: seat01}, series: {'ha_mail_address_masters{address="seat01"}': [0, 1]}}
AddressFlapping:
  - at: 6
    labels: {address: seat01}
    series:
      ha_mail_address_holder{address="seat01"}: [1 stale 1 stale 1 stale 1, 1 stale 1 stale 1 stale]
      ha_mail_address_holder{address="seat01",node="m"}: [_ 1 stale 1 stale 1 stale, _ 1 stale 1 stale 1 1]
BackupOverdue:
  - {at: 15, series: {'ha_mail_command_ok{command="backups"}': [0, 1]}}
DrillOverdue:
  - {at: 0, labels: {}, series: {ha_mail_drill_last_success_timestamp_seconds: [-3888001, -3888000]}}
RemedyExhausted:
  - {at: 0, labels: {node: n, remedy: a}, series: {'ha_mail_remedy_exhausted{remedy="a"}': [1, 0]}}
NodeDrainedByRemedy:
  - {at: 0, series: {ha_mail_remedy_drained: [1, 0]}}
RepairNeeded:
  - at: 0
    labels: {node: n, remedy: a, outcome: reported}
    series: {'ha_mail_remedy_last_timestamp_seconds{remedy="a",outcome="reported"}': [-1799, -1800]}
RemedyWorked:
  - at: 0
    labels: {node: n, remedy: a}
    series: {'ha_mail_remedy_last_timestamp_seconds{remedy="a",outcome="repaired"}': [-899, -900]}
