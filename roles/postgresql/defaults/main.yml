# python3-etcd: Patroni's etcd3 client is built on it, and Debian's patroni only names it as one of several alternatives.
postgresql_packages: [postgresql-17, patroni, python3-etcd, python3-psycopg2]
postgresql_port: 5432
postgresql_patroni_port: 8008
postgresql_patroni_scope: ha-mail
postgresql_patroni_failsafe_mode: true
postgresql_patroni_member_slots_ttl: 604800
postgresql_patroni_watchdog_mode: 'off'
postgresql_fence_timeout: 3
postgresql_database: mail
postgresql_socket_users: [root, postfix, dovecot, vmail, ha-mail-replicator]
postgresql_socket_role: mail_reader
postgresql_client_addresses: []
postgresql_backup_hosts: []
postgresql_max_connections: 200
postgresql_shared_buffers: 64MB
postgresql_effective_cache_size: 512MB
postgresql_work_mem: 4MB
postgresql_maintenance_work_mem: 64MB
postgresql_max_wal_size: 512MB
postgresql_wal_keep_size: 128MB
postgresql_max_slot_wal_keep_size: 2GB
postgresql_parameters: {}
postgresql_health_timeout: 180
postgresql_health_max_lag: 16777216
postgresql_far_members: []
postgresql_changed_passwords: []
