argument_specs:
  main:
    short_description: A replica of every mailbox, and the election of each seat's primary
    description:
      - Copies the changes of each mailbox from the primary of its seat to the other holder, and makes writes wait for that.
      - Decides which holder serves a seat, and tells keepalived.
    author: [ha-mail]
    options:
      replicator_members:
        type: list
        elements: dict
        required: true
        description: All mail servers.
        options:
          name:
            type: str
            required: true
            description: Inventory name.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address on the network between the nodes.
          fqdn:
            type: str
            required: true
            description: Name in the certificate of the node.
      replicator_far_members:
        type: list
        elements: dict
        default: []
        description: The mail servers of the other site.
        options:
          name: {type: str, required: true, description: Name of the node.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
          fqdn: {type: str, required: true, description: Name in its certificate.}
      replicator_far_mbit:
        type: float
        default: 0
        description: Mbit/s that all mail servers together use to fill the other site or to catch up. 0 is no limit.
      replicator_address:
        type: str
        required: true
        description: This node's address among replicator_members.
      replicator_seats:
        type: list
        elements: dict
        required: true
        description: Seats, each with the two mail servers that have its mailboxes.
        options:
          name:
            type: str
            required: true
            description: Name of the seat, as keepalived and the directory have it.
          address:
            type: str
            description: Address of the seat.
          holders:
            type: list
            elements: str
            required: true
            description: Inventory names. The first one is preferred.
          further_copies:
            type: list
            elements: str
            description: Inventory names of other mail servers that have a copy too, and never serve it.
      replicator_witnesses:
        type: list
        elements: str
        required: true
        description: >-
          Addresses of all other nodes that answer at replicator_witness_port. A node that reaches none of them is
          partitioned.
      replicator_witness_port:
        type: int
        required: true
        description: TCP port of their agents.
      replicator_mail_path:
        type: path
        required: true
        description: Directory of the mailboxes.
      replicator_shared_path:
        type: str
        description: >-
          Directory of the mailboxes that have not moved to replicator_mail_path yet (mail.ha.migrate_store).
      replicator_port:
        type: int
        required: true
        description: Port on 127.0.0.1 for the changes that Dovecot reports and for the status, and on 127.0.0.2 for ManageSieve.
      replicator_copies_port:
        type: int
        required: true
        description: Port for mailbox replication. It requires a mail server's certificate.
      replicator_backups_port:
        type: int
        default: 24249
        description: Port where backup hosts ask for the state of mailboxes.
      replicator_backup_hosts:
        type: list
        elements: str
        default: []
        description: Names in the certificates of the backup hosts. Without any, that port stays closed.
      replicator_questions_port:
        type: int
        description: Not used any more.
      replicator_packages:
        type: list
        elements: str
        description: Debian packages.
      replicator_workers:
        type: int
        description: Syncs to one mail server at a time. Half of them may be comparisons of whole mailboxes.
      replicator_sync_timeout:
        type: float
        description: >-
          Seconds for which a write waits for the replica before the primary continues alone. With 0 no write waits.
      replicator_boot_wait:
        type: int
        description: Seconds for which a node that has just booted waits for a silent holder, which may have the newer copy.
      replicator_scrub_days:
        type: int
        description: Days after which the files of a mailbox are read again on all copies.
