argument_specs:
  main:
    short_description: One member of the etcd that two sites share with their witness
    options:
      witness_members:
        type: list
        elements: dict
        default: []
        description: The three members, this host among them. Empty without a witness, where only the removal applies.
        options:
          name:
            type: str
            required: true
            description: Inventory host name.
          address:
            type: str
            required: true
            description: Address that the member listens on and connects from; its certificate holds it.
          fqdn:
            type: str
            required: true
            description: Name that the others use; its certificate holds it.
      witness_candidates:
        type: list
        elements: dict
        default: []
        description: >-
          Hosts that may have been members, in the same form. No cluster is founded while one of them serves clients.
      witness_client_port:
        type: int
        default: 2479
        description: TCP port for the site agents.
      witness_peer_port:
        type: int
        default: 2480
        description: TCP port between members. It cannot be changed once the cluster exists.
      witness_packages:
        type: list
        elements: str
        default: [etcd-server, etcd-client]
        description: Debian packages of the server and of etcdctl.
      witness_heartbeat_interval:
        type: int
        default: 150
        description: Milliseconds between heartbeats of the leader. At least the longest round trip between two members.
      witness_election_timeout:
        type: int
        default: 1500
        description: >-
          Milliseconds without a heartbeat before an election; the same on all members. An election starts within twice
          this time, so two rounds take at most 6 s, and the site agents allow 8 s.
      witness_kept_revisions:
        type: int
        default: 5000
        description: >-
          Revisions that compaction keeps; about an hour of the site agents' writes. The database stays at a few MB of
          etcd's quota of 2 GiB.
