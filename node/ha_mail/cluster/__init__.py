"""Which node serves: maintenance, VRRP addresses, the overlay network, and the database leader."""
