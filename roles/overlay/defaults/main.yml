overlay_packages: [wireguard-tools, wireguard-go, iproute2, iputils-ping, nftables]
overlay_served_addresses: []
overlay_path_mtu: 1500
overlay_database_port: 5432
overlay_database_mbit: 0
