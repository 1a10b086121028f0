# An hour of a cluster, with every alert that fires in it. The series are written as in alerts.yml.
idle:
  alerts: [Heartbeat]
  series: &idle
    ha_mail_probe_time_seconds: 0+60x60
    ha_mail_check_time_seconds: 0+60x60
    ha_mail_probe_down_seconds{service="imap"}: 0
    ha_mail_probe_last_outage_seconds{service="imap"}: 0
    ha_mail_probe_last_outage_end_timestamp_seconds{service="imap"}: 0
    ha_mail_error_budget_seconds: 315
    ha_mail_healthy: 1
    ha_mail_firewall_active: 1
    ha_mail_firewall_check_time_seconds: 0+60x60
    ha_mail_node_critical: 0
    ha_mail_database_leader: 1
    ha_mail_address_masters{address="seat01"}: 1
    node_filesystem_size_bytes: 100
    node_filesystem_avail_bytes: 39
no data:
  alerts: [Heartbeat, MonitoringBlind, ProberStale, VerdictStale, FirewallCheckStale]
  series: {}
good failover, and the node is back after five minutes:
  alerts: [Heartbeat, NodeDown, ObjectiveKept]
  series:
    <<: *idle
    up{node="mail1"}: 1 0x4 1x55
    ha_mail_healthy: 1 0x6 1x53
    ha_mail_node_critical: 0 1x6 0x53
    ha_mail_database_leader: 1 0 1x59
    ha_mail_address_masters{address="seat01"}: 1 0 1x4 2 1x53
    ha_mail_probe_down_seconds{service="imap"}: 0 4 0x59
    ha_mail_probe_seat_down_seconds{seat="seat01"}: 0 4 0x59
    ha_mail_probe_seconds_total{service="imap",state="bad"}: 0 4 5x59
    ha_mail_probe_last_outage_seconds{service="imap"}: 0 0 5x59
    ha_mail_probe_last_outage_end_timestamp_seconds{service="imap"}: 0 0 61x59
rolling upgrade that is never seen fully redundant:
  alerts: [Heartbeat, NodeDown, NodeInMaintenance, NodeUnreachable, CheckFailed]  # notes, and an inhibited NodeDown
  series:
    <<: *idle
    ha_mail_node_in_maintenance{node="mail1"}: 1x17 0x42
    ha_mail_node_in_maintenance{node="mail2"}: 0x19 1x17 0x22
    ha_mail_node_in_maintenance{node="mail3"}: 0x39 1x17 0x2
    up{node="mail1"}: 1 0x14 1x44
    ha_mail_node_answered{node="mail1"}: 1 0x14 1x44
    ha_mail_replicator_peer_oldest{peer="mail1"}: 0+60x17 0x42
    ha_mail_healthy: 0
    ha_mail_node_critical: 1
    ha_mail_replicator_degraded: 1
    up{node="mail1",job="dovecot"}: 1 0x14 1x44
    ha_mail_check_ok{check="haproxy"}: 0
    ha_mail_check_ok{check="certificates"}: 0
    ha_mail_check_ok{check="etcd"}: 0
    ha_mail_check_ok{check="patroni"}: 0
    ha_mail_check_ok{check="mail_store"}: 0
    node_filesystem_avail_bytes: 39x20 30 22x38
a new mail server holds seats before the monitors know it:
  alerts: [Heartbeat]
  series:
    <<: *idle
    ha_mail_node_joining: 1
    ha_mail_healthy: 0
    ha_mail_node_critical: 1
the only verdict daemon stops while a mail server joins:
  alerts: [Heartbeat, VerdictStale, RedundancyExhausted, ClusterDegraded]
  series:
    <<: *idle
    ha_mail_check_time_seconds: 0
    ha_mail_node_joining: 1
    ha_mail_healthy: 0
    ha_mail_node_critical: 1
one seat is dead for ten minutes:
  alerts: [Heartbeat, SeatDown, PageEnded, ErrorBudgetBurning]
  series:
    <<: *idle
    ha_mail_probe_seat_down_seconds{seat="seat01"}: 0+60x10 0x49
    ha_mail_probe_seat_down_seconds{seat="seat02"}: 0
    ha_mail_probe_down_seconds{service="imap"}: 0+60x10 0x49
    ha_mail_probe_down_seconds{service="round_trip"}: 0+60x11 0x48
    ha_mail_probe_seconds_total{service="imap",state="bad"}: 0+60x10 610x49
one monitor keeps the results of a past outage:
  alerts: [Heartbeat, ProberStale, VerdictStale]
  series:
    <<: *idle
    node_textfile_mtime_seconds{node="other",file="/run/ha-mail-metrics/prober.prom"}: 0+60x60
    node_textfile_mtime_seconds{node="other",file="/run/ha-mail-metrics/verdict.prom"}: 0+60x60
    ha_mail_probe_time_seconds: -200
    ha_mail_check_time_seconds: -200
    ha_mail_probe_down_seconds{service="imap"}: 40
    ha_mail_probe_seat_down_seconds{seat="seat01"}: 40
    ha_mail_address_masters{address="seat01"}: 2
    ha_mail_node_in_maintenance: 1
    ha_mail_node_critical: 1
    ha_mail_healthy: 0
one failing command:
  alerts: [Heartbeat, BackupOverdue]
  series:
    <<: *idle
    ha_mail_command_ok{command="backups"}: 0
    ha_mail_check_ok{check="node"}: 0
healthy passive site:
  alerts: [Heartbeat]
  series: &passive
    <<: *idle
    ha_mail_site_mode{mode="active"}: 0
    ha_mail_site_mode{mode="passive"}: 1
    ha_mail_site_other_up: 1
    ha_mail_site_other_active: 1
    ha_mail_site_standby: 1
    ha_mail_site_journal_up: 1
    ha_mail_site_directory_lag_seconds: 2
    ha_mail_site_mailbox_lag_seconds: 2
    ha_mail_site_max_lag_seconds: 60
    ha_mail_site_witness_quorum: 1
    ha_mail_site_witness_members_up: 3
    ha_mail_site_monitored_since_timestamp_seconds: 0
    patroni_standby_leader: 1
    patroni_postgres_streaming: 1
    ha_mail_node_critical: 1
    ha_mail_replicator_degraded: 1
    ha_mail_drill_last_success_timestamp_seconds: -9000000
passive site of one machine with a fault of its own:
  alerts: [Heartbeat, ClusterDegraded]
  series:
    <<: *passive
    ha_mail_healthy: 0
passive site without the line:
  alerts: [Heartbeat, OtherSiteDown, StandbyDatabaseNotStreaming, WitnessMemberDown]
  series:
    <<: *passive
    ha_mail_site_other_up: 0
    ha_mail_site_other_active: 0
    ha_mail_site_journal_up: 0
    ha_mail_site_directory_lag_seconds: 0+60x60
    ha_mail_site_witness_members_up: 2
    patroni_postgres_streaming: 0
the hoster closes the mail ports of all machines:
  alerts: [Heartbeat, PublicAddressDown, OnlyLocalAddressAnswers]
  series:
    <<: *idle
    ha_mail_probe_address_up{service="smtp",address="of-n",owner="n",kind="own"}: 1
    ha_mail_probe_address_up{service="smtp",address="of-a",owner="a",kind="peer"}: 1 0x59
    ha_mail_probe_address_up{service="smtp",address="of-b",owner="b",kind="peer"}: 1 0x59
    up{node="a"}: 1
    up{node="b"}: 1
the only other load balancer at a hoster reboots, and HAProxy starts late:
  alerts: [Heartbeat, NodeDown]
  series:
    <<: *idle
    ha_mail_probe_address_up{service="smtp",address="of-n",owner="n",kind="own"}: 1
    ha_mail_probe_address_up{service="smtp",address="of-a",owner="a",kind="peer"}: 1 0x8 1x50
    up{node="a"}: 1 1 0x6 1x51
