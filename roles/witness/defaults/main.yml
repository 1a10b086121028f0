witness_members: []
witness_candidates: []
witness_client_port: 2479
witness_peer_port: 2480
witness_packages: [etcd-server, etcd-client]
witness_heartbeat_interval: 150
witness_election_timeout: 1500
witness_kept_revisions: 5000
