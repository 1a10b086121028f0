argument_specs:
  main:
    short_description: A compliance archive of all mail
    options:
      archive_sources:
        type: list
        elements: dict
        required: true
        description: The mail servers of all sites.
        options:
          name: {type: str, required: true, description: Name of the node.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
          fqdn: {type: str, required: true, description: Name in its certificate.}
      archive_journal_port: {type: int, required: true, description: Port of their queue journals.}
      archive_directory_hosts: {type: list, elements: str, required: true, description: Names of this site's databases.}
      archive_directory_port: {type: int, required: true, description: TCP port of the databases.}
      archive_directory_user:
        type: str
        default: mail_reader
        description: The database login for lookups.
      archive_directory_password:
        type: str
        required: true
        no_log: true
        description: Password of the database role mail_reader.
      archive_dovecot_port: {type: int, required: true, description: doveadm port of the seats.}
      archive_dovecot_password:
        type: str
        required: true
        no_log: true
        description: doveadm password for reading mailboxes.
      archive_former_keys:
        type: list
        elements: str
        default: []
        description: The public signing keys of earlier secrets, the latest first.
      archive_secret:
        type: str
        required: true
        no_log: true
        description: The signing key and the SSH key follow from it, so only mail.ha.rotate_secrets may change it.
      archive_packages:
        type: list
        elements: str
        default: [python3-cryptography, python3-psycopg2, openssh-client, rsync,
                  poppler-utils, poppler-data, catdoc, tnef, python3-chardet, python3-olefile, python3-striprtf,
                  python3-xlrd]
        description: Debian packages. Those from C(poppler-utils) on read attachments.
      archive_path: {type: path, default: /srv/mail-archive, description: Directory of the archive.}
      archive_probe_domain: {type: str, default: "", description: Probes to this domain are not archived.}
      archive_retention: {type: dict, default: {}, description: As C(mail_archive.retention).}
      archive_second_copy: {type: dict, default: {}, description: As C(mail_archive.second_copy).}
      archive_head_command: {type: str, default: "", no_log: true, description: As C(mail_archive.head_command).}
      archive_auditors: {type: list, elements: dict, default: [], description: As C(mail_archive.auditors).}
      archive_forward: {type: dict, default: {}, description: As C(mail_archive.forward).}
