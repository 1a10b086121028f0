replicator_shared_path: ''
replicator_packages: [stunnel4, python3-psycopg2]
replicator_workers: 4
replicator_sync_timeout: 2
replicator_boot_wait: 60
replicator_scrub_days: 7
replicator_questions_port: 24247
replicator_backups_port: 24249
replicator_backup_hosts: []
replicator_far_members: []
replicator_far_mbit: 0
