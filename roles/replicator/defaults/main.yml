replicator_shared_path: ''
replicator_packages: [stunnel4, socat, python3-psycopg2]
replicator_workers: 4
