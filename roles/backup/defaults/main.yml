backup_packages: [restic, dovecot-core, dovecot-sieve, postgresql-17]
backup_path: /srv/mail-backup
backup_tls_dir: /etc/ha-mail/tls
backup_times: hourly
backup_keep: {hourly: 48, daily: 30, weekly: 12, monthly: 12, yearly: 7}
backup_directory_days: 14
backup_key_kept: ''
backup_places: []
backup_upload_rate: 0
backup_workers: 4
backup_recipients: []
backup_control_node: []
backup_writer_password: ''
backup_replicator_port: 0
backup_deleted_folder: Recently deleted
backup_valkey: {}
backup_site_agents: []
backup_reader_user: mail_reader
backup_adds_key: false
