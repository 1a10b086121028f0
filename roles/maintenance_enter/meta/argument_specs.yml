argument_specs:
  main:
    short_description: Take one node out of service while the others carry on
    description:
      - >-
        Checks that the cluster can lose the node, moves its VIPs, database leadership and sessions to other nodes, and
        verifies that it is unused.
    author: [ha-mail]
    options:
      maintenance_enter_node:
        type: str
        required: true
        description: Name of the node.
      maintenance_enter_sessions:
        type: int
        default: 15
        description: >-
          Grace period in seconds for running sessions. IMAP sessions last for hours, so the remaining ones are closed
          and their clients reconnect to another node.
      maintenance_enter_patience:
        type: int
        default: 90
        description: Timeout in seconds for draining the node. A database switchover needs most of it.
      maintenance_enter_switched:
        type: list
        elements: str
        required: true
        description: Names of the nodes that have a maintenance switch (role node_agent). The others carry no sessions of users, and nothing is handed over.
      maintenance_enter_loadbalancers:
        type: list
        elements: str
        required: true
        description: Names of the load balancers.
      maintenance_enter_floating:
        type: bool
        default: false
        description: Whether the site has floating addresses. The role then waits until the hoster has moved them.
      maintenance_enter_mailservers:
        type: list
        elements: str
        required: true
        description: Names of the mail servers.
      maintenance_enter_alone:
        type: bool
        default: false
        description: >-
          Whether it is the only machine of one of two sites. It then only stops taking sessions, and the caller has to
          check that the other site serves.
