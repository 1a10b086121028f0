argument_specs:
  main:
    short_description: Backups of all mail and of the directory, fetched by a host that the others cannot reach
    description:
      - Each hour it fetches what has changed in the mailboxes, and archives it. The log of the directory is written down without a pause.
      - Each night some of it is restored for real and compared with the service.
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
        description: Password with which mailservers give copies of mailboxes.
      backup_dovecot_port:
        type: int
        required: true
        description: Port at the seats where they give them.
      backup_archive_key:
        type: str
        required: true
        description: Key of the archive. Without it nothing comes back, so the control node has it too.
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
        description: Debian packages. No Dovecot and no PostgreSQL runs here for others; their tools read and prove what is kept.
      backup_path:
        type: path
        default: /srv/mail-backup
        description: Directory of everything. It needs twice the room of all mail, once more while everything is restored, and more the longer the tiers are.
      backup_tls_dir:
        type: path
        default: /etc/ha-mail/tls
        description: Directory with ca.crt.
      backup_times:
        type: str
        default: hourly
        description: When backups are made, as systemd.time(7) has it.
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
        description: Days for which the directory can be brought back as it was at any moment. Before that it comes back as of each backup.
      backup_key_kept:
        type: str
        default: ''
        description: Checksum of the copy of backup_archive_key that somebody keeps elsewhere.
      backup_places:
        type: list
        elements: dict
        default: []
        description: Further copies of the archive elsewhere, made after each backup.
        options:
          name: {type: str, required: true, description: A name for messages.}
          repository: {type: str, required: true, description: "As restic takes it: sftp:user@host:/path, s3:https://host/bucket, rest:https://host/"}
          environment: {type: dict, default: {}, no_log: true, description: "What restic needs to log in there, such as AWS_ACCESS_KEY_ID."}
      backup_upload_rate:
        type: int
        default: 0
        description: KiB a second to such places; 0 for no limit.
      backup_workers:
        type: int
        default: 4
        description: Mailboxes that are fetched at the same time.
      backup_recipients:
        type: list
        elements: str
        default: []
        description: Public keys (age1..., ssh-ed25519 or ssh-rsa) of those who can open the backup of the control node. Without any it is not backed up.
      backup_control_node:
        type: list
        elements: path
        default: []
        description: Folders of the control node that are backed up.
