argument_specs:
  main:
    short_description: Backups of all mail and of the directory, pulled by a host to which the nodes have no access
    description:
      - Pulls and archives changed mailboxes every hour, and streams the directory's WAL.
      - A nightly restore test compares a sample with the live service.
    author: [ha-mail]
    options:
      backup_directory_hosts:
        type: list
        elements: str
        required: true
        description: Names of all databases.
      backup_directory_port:
        type: int
        required: true
        description: TCP port of the databases.
      backup_reader_user:
        type: str
        default: mail_reader
        description: The database login for lookups.
      backup_reader_password:
        type: str
        required: true
        description: Password of the database role mail_reader.
      backup_replication_password:
        type: str
        required: true
        description: Password of the database role replicator.
      backup_dovecot_password:
        type: str
        required: true
        description: doveadm password for pulling mailboxes.
      backup_dovecot_port:
        type: int
        required: true
        description: doveadm port of the seats.
      backup_adds_key:
        type: bool
        default: false
        description: Whether the repositories first get backup_archive_key as a further password, during a rotation.
      backup_archive_key:
        type: str
        required: true
        description: Key of the archive. Nothing can be restored without it, so the control node has it too.
      backup_writer_password:
        type: str
        default: ''
        no_log: true
        description: Password of the database role mail_writer. A restore of accounts needs it to read and pause them.
      backup_replicator_port:
        type: int
        default: 0
        description: Port of the replicators at the seats. With 0, as on a shared store, each backup opens every mailbox.
      backup_deleted_folder:
        type: str
        default: Recently deleted
        description: The folder in which Dovecot keeps what users delete; empty if it keeps nothing.
      backup_packages:
        type: list
        elements: str
        default: [restic, dovecot-core, dovecot-sieve, postgresql-17]
        description: >-
          Debian packages. The tools of Dovecot and PostgreSQL read and verify backups, and serve no clients here.
      backup_path:
        type: path
        default: /srv/mail-backup
        description: >-
          Directory of the backups. It needs twice the size of all mail, as much again as the mail during a full
          restore, and more with longer retention.
      backup_tls_dir:
        type: path
        default: /etc/ha-mail/tls
        description: Directory with ca.crt.
      backup_times:
        type: str
        default: hourly
        description: Schedule of the backups, in the format of systemd.time(7).
      backup_keep:
        type: dict
        default: {hourly: 48, daily: 30, weekly: 12, monthly: 12, yearly: 7}
        description: How many backups of each kind are kept.
        options:
          hourly: {type: int, default: 0, description: One for each of the last hours in which there was one.}
          daily: {type: int, default: 0, description: One for each of the last days.}
          weekly: {type: int, default: 0, description: One for each of the last weeks.}
          monthly: {type: int, default: 0, description: One for each of the last months.}
          yearly: {type: int, default: 0, description: One for each of the last years.}
      backup_directory_days:
        type: int
        default: 14
        description: Days of point-in-time recovery for the directory. Older states can be restored as of each backup.
      backup_key_kept:
        type: str
        default: ''
        description: Checksum of your off-site copy of backup_archive_key.
      backup_places:
        type: list
        elements: dict
        default: []
        description: Remote repositories, updated after each backup.
        options:
          name: {type: str, required: true, description: A name for messages.}
          repository: {type: str, required: true, description: "A restic repository: sftp:user@host:/path,
            s3:https://host/bucket, rest:https://host/"}
          environment: {type: dict, default: {}, no_log: true, description: "What restic needs to log in there, such as AWS_ACCESS_KEY_ID."}
      backup_upload_rate:
        type: int
        default: 0
        description: Upload limit for remote repositories in KiB/s; 0 for none.
      backup_workers:
        type: int
        default: 4
        description: Mailboxes that are fetched at the same time.
      backup_recipients:
        type: list
        elements: str
        default: []
        description: >-
          Public keys (age1..., ssh-ed25519 or ssh-rsa) for which the control node's backup is encrypted. Without any it
          is not backed up.
      backup_control_node:
        type: list
        elements: path
        default: []
        description: Files and folders of the control node that are backed up, if they exist.
      backup_site_agents:
        type: list
        elements: str
        default: []
        description: With two sites, NAME:PORT of this site's agents. Backups are made only while it is active.
      backup_valkey:
        type: dict
        default: {}
        description: The `hosts`, `port` and `password` of the spam filter's Valkey servers; empty if there are none.
