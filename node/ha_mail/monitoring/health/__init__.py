"""The daemon that runs the health checks of a node and serves their results (role node_monitor)."""
