argument_specs:
  main:
    short_description: A private layer-2 network between machines in different subnets, VXLAN inside WireGuard
    options:
      overlay_packages:
        type: list
        elements: str
        default: [wireguard-tools, wireguard-go, iproute2, iputils-ping, nftables]
        description: Debian packages. wireguard-go runs only where the kernel has no WireGuard.
      overlay_network:
        type: str
        required: true
        description: The IPv4 /24 of the overlay.
      overlay_members:
        type: list
        elements: dict
        required: true
        description: All nodes, this one among them.
        options:
          name: {type: str, required: true, description: Host name.}
          address: {type: str, required: true, description: Its address in overlay_network.}
          public_address: {type: str, required: true, description: Where the other nodes reach its WireGuard.}
          tunnel_address: {type: str, required: true, description: Its address inside WireGuard.}
          mac: {type: str, required: true, description: Its hardware address in the overlay.}
      overlay_served_addresses:
        type: list
        elements: str
        default: []
        description: >-
          Addresses outside the overlay at which this node serves clients. The role checks that the machine has them.
      overlay_secret:
        type: str
        required: true
        no_log: true
        description: >-
          The secret from which the WireGuard keys are derived on the control node. A node gets only its own key.
      overlay_wireguard_port:
        type: int
        required: true
        description: UDP port of WireGuard.
      overlay_vxlan_port:
        type: int
        required: true
        description: UDP port of VXLAN, inside WireGuard.
      overlay_path_mtu:
        type: int
        default: 1500
        description: >-
          Upper limit in bytes for packets between public addresses. A smaller MTU of the route is found automatically;
          lower this where only the path in between has less.
      overlay_database_port:
        type: int
        default: 5432
        description: TCP port of PostgreSQL.
      overlay_database_mbit:
        type: int
        default: 0
        description: Limit in Mbit/s for what PostgreSQL sends to each other node; 0 for none.
