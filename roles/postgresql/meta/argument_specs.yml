argument_specs:
  main:
    short_description: One member of a PostgreSQL cluster under Patroni
    options:
      postgresql_members:
        type: list
        elements: dict
        required: true
        description: All members of the cluster.
        options:
          name:
            type: str
            required: true
            description: Name of the member in Patroni, equal to its inventory host name.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address that the member listens on and connects from.
          fqdn:
            type: str
            required: true
            description: Name that the others connect to; it is in the member's certificate.
      postgresql_address:
        type: str
        required: true
        description: Address of this member; one of those in postgresql_members.
      postgresql_etcd_hosts:
        type: list
        elements: str
        required: true
        description: Client endpoints of etcd, as name:port.
      postgresql_changed_passwords:
        type: list
        elements: str
        no_log: false
        default: []
        description: Of superuser, replication and rewind, those whose password is set in the database first.
      postgresql_superuser_password:
        type: str
        required: true
        description: >-
          Password of the database user postgres. Set when the cluster is bootstrapped; used by Patroni over the local
          socket only.
      postgresql_replication_password:
        type: str
        required: true
        description: Password of the database user replicator. Set when the cluster is bootstrapped.
      postgresql_rewind_password:
        type: str
        required: true
        description: >-
          Password of the database user rewind, with which a former leader runs pg_rewind. Set when the cluster is
          bootstrapped.
      postgresql_patroni_api_password:
        type: str
        required: true
        description: Password of the user patroni for requests to Patroni's REST API that change something.
      postgresql_packages:
        type: list
        elements: str
        default: [postgresql-17, patroni, python3-etcd, python3-psycopg2]
        description: Debian packages. Patroni talks to etcd's version 3 interface through python3-etcd.
      postgresql_port:
        type: int
        default: 5432
        description: >-
          TCP port of PostgreSQL, by default the registered one. It is a part of the UNIX socket's name too, so socket
          clients need it.
      postgresql_patroni_port:
        type: int
        default: 8008
        description: TCP port of Patroni's REST API; by default the usual one.
      postgresql_patroni_scope:
        type: str
        default: ha-mail
        description: Name of the cluster in etcd.
      postgresql_patroni_ttl:
        type: int
        required: true
        description: >-
          Seconds for which the leader's lock stays valid after its last renewal. A failover takes this long if
          the replicas cannot fence the leader. A leader whose disk hangs or whose Patroni does not answer gives up
          after half of it. 20 is the minimum that Patroni accepts.
      postgresql_patroni_loop_wait:
        type: int
        required: true
        description: Seconds between two checks of the cluster by Patroni. 1 is the minimum that Patroni accepts, and costs little.
      postgresql_patroni_retry_timeout:
        type: int
        required: true
        description: >-
          Seconds without an answer from etcd or PostgreSQL until the leader steps down. 3 is the minimum that Patroni
          accepts. loop_wait + 2 * retry_timeout must not exceed ttl.
      postgresql_patroni_primary_start_timeout:
        type: int
        required: true
        description: >-
          Seconds that a crashed leader has to recover and stay leader. A small database recovers in one or two. If it takes
          longer, there is a failover.
      postgresql_patroni_synchronous_mode:
        type: str
        required: true
        choices: ['quorum', 'on', 'off']
        description: >-
          How commits wait for replicas. With quorum any of them may answer, so one slow or lost replica delays nothing, and only a
          replica that has every acknowledged commit can become leader.
      postgresql_patroni_synchronous_node_count:
        type: int
        required: true
        description: Replicas that must have a commit on disk before it is acknowledged. With 1, a cluster of three nodes can still be written when one is lost.
      postgresql_patroni_synchronous_mode_strict:
        type: bool
        required: true
        description: >-
          Whether commits wait until a replica returns when none is left. With false the last node continues alone while etcd still has
          its quorum.
      postgresql_patroni_failsafe_mode:
        type: bool
        default: true
        description: Whether the leader continues without etcd while it reaches every other member, so that a failure of etcd alone causes no outage.
      postgresql_patroni_member_slots_ttl:
        type: int
        default: 604800
        description: >-
          Seconds for which all members keep the WAL for one that is down, up to C(postgresql_max_slot_wal_keep_size),
          so that it can catch up. The default is a week, which covers a long weekend. After that it is reinitialized
          automatically.
      postgresql_patroni_watchdog_mode:
        type: str
        choices: ['off', 'automatic', 'required']
        default: 'off'
        description: >-
          Use of /dev/watchdog, which resets a machine whose Patroni hangs. Off, because quorum replication already prevents that two
          leaders both acknowledge commits, and because a container must never reset its host.
      postgresql_fence_timeout:
        type: int
        default: 3
        description: >-
          Seconds without an answer from the leader's PostgreSQL and Patroni until a replica fences it. With less, a
          busy leader would be replaced. It follows from `mail_objectives`.
      postgresql_database:
        type: str
        default: mail
        description: The database that clients may connect to.
      postgresql_socket_users:
        type: list
        elements: str
        default: [root, postfix, dovecot, vmail, ha-mail-replicator]
        description: Users of this host who may read the database over the UNIX socket without a password.
      postgresql_socket_role:
        type: str
        default: mail_reader
        description: The database user to which socket users are mapped.
      postgresql_client_addresses:
        type: list
        elements: str
        default: []
        description: IPv4 and IPv6 addresses that may connect to the database, over TLS and with a password.
      postgresql_far_members:
        type: list
        elements: dict
        default: []
        description: The database nodes of the other site. Role site_agent decides which site follows the other.
        options:
          name: {type: str, required: true, description: Name of the node.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
          fqdn: {type: str, required: true, description: Name in its certificate.}
      postgresql_backup_hosts:
        type: list
        elements: dict
        default: []
        description: >-
          Hosts that copy the whole database and its log. All members keep the log for one that is down, up to
          C(postgresql_max_slot_wal_keep_size).
        options:
          name:
            type: str
            required: true
            description: Inventory host name.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address that it connects from.
          fqdn:
            type: str
            description: Not used here.
      postgresql_max_connections:
        type: int
        default: 200
        description: >-
          Maximum number of connections. Enough for the lookup processes of several mail servers when they have to use
          this node.
      postgresql_shared_buffers:
        type: str
        default: 64MB
        description: PostgreSQL's own cache. Enough for 50,000 accounts; more accounts need more. Not derived from the node's memory, which mail needs.
      postgresql_effective_cache_size:
        type: str
        default: 512MB
        description: Size of the system's file cache that the query planner assumes.
      postgresql_work_mem:
        type: str
        default: 4MB
        description: Memory for one sort or hash. Directory lookups need none.
      postgresql_maintenance_work_mem:
        type: str
        default: 64MB
        description: Memory for vacuum and for building indexes.
      postgresql_max_wal_size:
        type: str
        default: 512MB
        description: Size of the write-ahead log between two checkpoints. It limits the time of crash recovery.
      postgresql_wal_keep_size:
        type: str
        default: 128MB
        description: Size of the log that is always kept, so that a node that returns later can rewind and need not be copied again.
      postgresql_max_slot_wal_keep_size:
        type: str
        default: 2GB
        description: >-
          Maximum size of the log that every member keeps for those that are down, so that it cannot fill their disks. A
          change of an account takes some kB.
      postgresql_parameters:
        type: dict
        default: {}
        description: Additional parameters of PostgreSQL for the whole cluster. They override those of the role.
      postgresql_health_timeout:
        type: int
        default: 180
        description: Seconds within which a node must become a running member, including the first copy of the data.
      postgresql_health_max_lag:
        type: int
        default: 16777216
        description: Bytes that a healthy replica may be behind the leader. The default is one segment of the log; normally a replica is 0 bytes behind.
