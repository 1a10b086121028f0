argument_specs:
  main:
    short_description: One member of an etcd cluster over mutual TLS
    options:
      etcd_members:
        type: list
        elements: dict
        required: true
        description: >-
          All members of the cluster; an odd number, because an even one survives no more losses than the odd number
          below it.
        options:
          name:
            type: str
            required: true
            description: Name of the member, equal to its inventory host name.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address that the member listens on.
          fqdn:
            type: str
            required: true
            description: Name that the others use; the member's certificate holds it.
      etcd_address:
        type: str
        required: true
        description: Address of this member; one of those in etcd_members.
      etcd_client_port:
        type: int
        default: 2379
        description: TCP port for clients (Patroni). The port registered for etcd.
      etcd_peer_port:
        type: int
        default: 2380
        description: TCP port between members. The port registered for etcd.
      etcd_metrics_port:
        type: int
        default: 0
        description: HTTP port of the Prometheus metrics on 127.0.0.1; 0 for none.
      etcd_packages:
        type: list
        elements: str
        default: [etcd-server, etcd-client]
        description: Debian packages of the server and of etcdctl.
      etcd_cluster_token:
        type: str
        default: ha-mail
        description: >-
          Part of the cluster's id when it is bootstrapped, so that members of two clusters never talk to each other by
          mistake. The addresses are part of it too, so all sites can use the same token.
      etcd_data_dir:
        type: str
        default: /var/lib/etcd/default
        description: Where the member keeps its log and its data. Debian's own choice.
      etcd_heartbeat_interval:
        type: int
        required: true
        description: Milliseconds between heartbeats of the leader. About the round trip plus one slow disk write on a LAN.
      etcd_election_timeout:
        type: int
        required: true
        description: >-
          Milliseconds without heartbeat before an election. Ten heartbeats: an election, which takes up to twice this
          time, stays below Patroni's retry time of 3 s.
      etcd_quota_mib:
        type: int
        default: 512
        description: Size in MiB at which the database refuses writes. Patroni keeps some kilobytes; this is far above them.
      etcd_compaction_retention:
        type: str
        default: 1h
        description: How long old revisions are kept. They are not used; without compaction the database only grows.
      etcd_snapshot_count:
        type: int
        default: 10000
        description: Writes between snapshots. Lower than etcd's 100000, because the log in between is held in memory.
      etcd_health_timeout:
        type: int
        default: 90
        description: Timeout in seconds for all members to start, also on slow disks.
