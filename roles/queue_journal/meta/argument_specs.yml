argument_specs:
  main:
    short_description: A copy of all accepted mail on another mail server, until it is delivered
    description:
      - Postfix accepts a message only when another mail server has it on disk.
      - The peers replay the queue of a lost mail server.
    author: [ha-mail]
    options:
      queue_journal_members:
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
      queue_journal_far_members:
        type: list
        elements: dict
        default: []
        description: The mail servers of the other site. One of them gets a copy too.
        options:
          name: {type: str, required: true, description: Name of the node.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
          fqdn: {type: str, required: true, description: Name in its certificate.}
      queue_journal_far_required:
        type: bool
        default: false
        description: Whether mail is deferred while the other site takes no copies.
      queue_journal_address:
        type: str
        required: true
        description: This node's address among queue_journal_members.
      queue_journal_port:
        type: int
        required: true
        description: Port for queue replication. It requires a mail server's certificate.
      queue_journal_witnesses:
        type: list
        elements: str
        required: true
        description: >-
          Addresses of all other nodes that answer at queue_journal_witness_port. A node that reaches none of them is
          partitioned.
      queue_journal_witness_port:
        type: int
        required: true
        description: TCP port of their agents.
      queue_journal_uncopied:
        type: float
        default: 0
        description:
          - >-
            Seconds of mail that is accepted without a copy while no other mail server answers. With 0 nothing is
            accepted then, and senders retry.
      queue_journal_lost_after:
        type: int
        default: 900
        description:
          - >-
            Seconds of silence after which the peers replay a mail server's queue. A server that returns sooner delivers
            its queue itself. Below 600, a paused virtual machine may deliver a replayed message once more.
      queue_journal_keep:
        type: int
        default: 0
        description:
          - >-
            Seconds for which copies are retained after delivery. They are replayed if a primary is lost before its
            replica has the mail.
      queue_journal_reserve:
        type: int
        default: 500000000
        description: Bytes that copies leave free on the disk.
      queue_journal_archive:
        type: str
        default: ""
        description: The name in the certificate of the archive's host; empty if there is no archive.
      queue_journal_archive_mb:
        type: int
        default: 10000
        description: Space for mail that the archive has not confirmed. When it is used up, this node defers mail.
