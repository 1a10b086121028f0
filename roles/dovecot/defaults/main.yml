---
dovecot_packages:
  - dovecot-core
  - dovecot-imapd
  - dovecot-pop3d
  - dovecot-lmtpd
  - dovecot-managesieved
  - dovecot-sieve
  - dovecot-pgsql
  - procps
  - python3-psycopg2
dovecot_services:
  - {name: imaps, protocol: imap, tls: implicit}
  - {name: pop3s, protocol: pop3, tls: implicit}
  - {name: sieve, protocol: sieve, tls: starttls}
dovecot_address: "{{ (dovecot_peers | selectattr('name', 'equalto', inventory_hostname) | first).address }}"
dovecot_guard_secret: "{{ ('login guard ' ~ dovecot_directory_password) | hash('sha256') }}"
dovecot_next_mail_path: ''
dovecot_directory_sockets: []
dovecot_directory_hosts: []
dovecot_tls_dir: /etc/ha-mail/tls
dovecot_backup_password: ''
dovecot_replicator_port: 0
dovecot_postmaster: postmaster@%{user | domain}
dovecot_special_folders:
  - {name: Drafts, use: Drafts}
  - {name: Sent, use: Sent}
  - {name: Junk, use: Junk}
  - {name: Trash, use: Trash}
  - {name: Archive, use: Archive}
dovecot_quota_warnings: [80, 95]
dovecot_deleted_days: 14
dovecot_deleted_folder: Recently deleted
dovecot_deleted_limit_mb: 0
dovecot_deleted_fallback_limit_mb: 5120
dovecot_quota_grace: "0"
dovecot_auth_failure_delay: 2
dovecot_auth_cache_size: 16M
dovecot_auth_cache_ttl: 1
dovecot_auth_workers: 4
dovecot_proxy_timeout: 8
dovecot_login_processes: 2
dovecot_login_client_limit: 2000
dovecot_imap_process_limit: 1000
dovecot_pop3_process_limit: 200
dovecot_managesieve_process_limit: 50
dovecot_lmtp_process_limit: 100
dovecot_lmtp_process_min_avail: 2
dovecot_user_connection_limit: 30
dovecot_extra_settings: {}
dovecot_memory_limit: 512M
dovecot_open_files: 16384
dovecot_keepalive_idle: 10
dovecot_metrics_port: 0
dovecot_internet: false
dovecot_junk_to_inbox: []
dovecot_junk_neutral_folders: [Trash, Deleted Items, Deleted Messages, Spam, Junk E-mail, Junk Email]
dovecot_sieve_daily_addresses: 500
dovecot_far_peers: []
dovecot_far_seats: []
dovecot_ldap: false
dovecot_password_page: false
dovecot_directory_user: mail_reader
