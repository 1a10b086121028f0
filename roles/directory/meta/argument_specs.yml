argument_specs:
  main:
    short_description: Database of domains, accounts, aliases and seats
    description:
      - Runs on every database node; the node that leads the cluster is changed, the others wait for the change to arrive.
    options:
      directory_packages:
        type: list
        elements: str
        description: Debian packages that the modules of the directory need on a database node.
        default: [python3-argon2, python3-bcrypt, python3-passlib, python3-psycopg2]
      directory_hosts:
        type: list
        elements: str
        required: true
        description: Host names of all database nodes, as in their certificates. Changes go to the leader among them.
      directory_port:
        type: int
        default: 5432
        description: Port of PostgreSQL on all of them.
      directory_ca_file:
        type: path
        default: /etc/ha-mail/tls/ca.crt
        description: Certificate authority of the database nodes (role certificates).
      directory_socket_directory:
        type: path
        default: /run/postgresql
        description: Directory of PostgreSQL's UNIX socket (Debian's place).
      directory_seats:
        type: list
        elements: dict
        required: true
        description:
          - All seats. A seat that is not listed any more is removed; the role fails if it still has accounts.
        options:
          name:
            type: str
            required: true
            description: Name of the seat.
          address:
            type: str
            required: true
            description: Its IPv4 or IPv6 address.
          fqdn:
            type: str
            required: true
            description: Its host name, for the check of its holder's certificate.
      directory_reader_password:
        type: str
        required: true
        description: Password of the database role mail_reader, which Postfix and Dovecot use on other nodes. ASCII.
      directory_reader_previous_password:
        type: str
        no_log: true
        default: ''
        description: During a rotation, the password that mail_reader keeps while the clients have the new one.
      directory_spare_password:
        type: str
        no_log: true
        default: ''
        description: During a rotation, the password of the login mail_reader_spare, which has the same rights.
      directory_webmail_password:
        type: str
        default: ""
        no_log: true
        description: Password of the database role mail_webmail, which owns the schema webmail. Empty without webmail.
      directory_writer_password:
        type: str
        required: true
        description: Password of the database role mail_writer, which changes accounts. ASCII.
      directory_reader_connections:
        type: int
        default: 80
        description: >-
          Connections of mail_reader on one node. Twenty less than PostgreSQL's usual 100, so that too many readers still leave room
          for Patroni and for administrators.
      directory_reader_timeout:
        type: str
        default: 5s
        description: Longest statement of mail_reader. A lookup takes a millisecond; one that hangs must fail so that the next node is asked.
      directory_writer_connections:
        type: int
        default: 10
        description: Connections of mail_writer on one node; account changes are rare.
      directory_writer_timeout:
        type: str
        default: 30s
        description: >-
          Longest statement of mail_writer, as long as a failover may take. PostgreSQL has no limit for a commit that
          waits for a replica; there the modules stop waiting automatically.
      directory_timeout:
        type: int
        default: 60
        description: Seconds that a step of the migration, or a replica's wait for it, may take. Twice the time of a failover.
      directory_removed_mailbox_days:
        type: int
        default: 30
        description: >-
          Days for which the mailbox of a removed account is retained and can be reassigned. A month covers mistakes
          that are found after a holiday.
      directory_adopt_stores:
        type: str
        default: ""
        description: >-
          For one run, if the directory is lost and has no backup. The identity of the mail stores that a new directory
          takes over, as the refusal names it.
