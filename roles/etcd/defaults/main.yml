etcd_packages: [etcd-server, etcd-client]
etcd_client_port: 2379
etcd_peer_port: 2380
etcd_cluster_token: ha-mail
etcd_data_dir: /var/lib/etcd/default
etcd_quota_mib: 512
etcd_compaction_retention: 1h
etcd_snapshot_count: 10000
etcd_health_timeout: 90
etcd_metrics_port: 0
