overlay_packages: [wireguard-tools, wireguard-go, iproute2, iputils-ping, nftables]
overlay_served_addresses: []
overlay_path_mtu: 1500
