argument_specs:
  main:
    short_description: A second copy of every mailbox, some milliseconds behind
    description:
      - Hears from Dovecot which mailbox has changed, and has Dovecot bring the change to the other holder of the seat.
      - Tells keepalived whether this node may take a seat back.
    author: [ha-mail]
    options:
      replicator_members:
        type: list
        elements: dict
        required: true
        description: All mailservers.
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
      replicator_address:
        type: str
        required: true
        description: This node's address among replicator_members.
      replicator_seats:
        type: list
        elements: dict
        required: true
        description: Seats, each with the two mailservers that have its mailboxes.
        options:
          name:
            type: str
            required: true
            description: Name of the seat, as keepalived and the directory have it.
          holders:
            type: list
            elements: str
            required: true
            description: Inventory names. The first one is preferred.
          further_copies:
            type: list
            elements: str
            description: Inventory names of other mailservers that have a copy too, and never serve it.
      replicator_witnesses:
        type: list
        elements: str
        required: true
        description: Addresses of all other nodes that answer at replicator_witness_port. A node that reaches none of them is cut off.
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
        description: Where the mailboxes lie that have not moved to replicator_mail_path yet (playbooks/migrate-store.yml).
      replicator_port:
        type: int
        required: true
        description: Port on 127.0.0.1 where Dovecot tells of changes, and where the state is found.
      replicator_copies_port:
        type: int
        required: true
        description: Port where mailservers bring each other changes. Only who has a certificate of a mailserver gets in.
      replicator_questions_port:
        type: int
        required: true
        description: Port where they compare their copies.
      replicator_packages:
        type: list
        elements: str
        description: Debian packages.
      replicator_workers:
        type: int
        description: Changes that are brought to one mailserver at a time.
