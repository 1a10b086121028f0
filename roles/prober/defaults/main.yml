prober_packages: [ca-certificates]
prober_interval: 5
prober_seat_interval: 15
prober_timeout: 5
prober_round_trip_interval: 60
prober_round_trip_timeout: 60
prober_history_hosts: []
