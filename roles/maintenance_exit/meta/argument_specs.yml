argument_specs:
  main:
    short_description: Put one node back in service when it is healthy
    description:
      - Waits until the node's own checks find nothing wrong, puts it back in service, and waits until it has its share of addresses and sessions again.
    author: [ha-mail]
    options:
      maintenance_exit_node:
        type: str
        required: true
        description: Name of the node.
      maintenance_exit_patience:
        type: int
        default: 120
        description: >-
          Timeout in seconds for the node to become healthy, and again for it to get its share of the load. After long
          maintenance its replicas need time to catch up.
      maintenance_exit_full:
        type: bool
        default: false
        description: >-
          Whether to wait until the whole cluster is fully redundant again, which also means that all copies are up to
          date.
      maintenance_exit_switched:
        type: list
        elements: str
        required: true
        description: Names of the nodes that have a maintenance switch (role node_agent).
      maintenance_exit_alone:
        type: bool
        default: false
        description: >-
          Whether it is the only machine of one of two sites. Its load balancer has no server until it is back in
          service, so its health is checked only then.
      maintenance_exit_closed:
        type: bool
        default: false
        description: Whether its site is closed. No node is healthy or has any work there, so nothing is waited for.
