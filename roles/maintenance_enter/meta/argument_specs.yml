argument_specs:
  main:
    short_description: Take one node out of service while the others carry on
    description:
      - Asks first whether the cluster can do without the node. Then its addresses, the lead of the database and new sessions go to others, sessions that are
        left end, and those who used the node are asked whether anybody still does.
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
          Seconds for which running sessions may end by themselves. IMAP sessions last for hours; those that are left are ended, and the clients connect anew,
          to another node.
      maintenance_enter_patience:
        type: int
        default: 90
        description: Seconds in which the node has to be free of all work. A database that hands over its lead needs most of it.
      maintenance_enter_switched:
        type: list
        elements: str
        required: true
        description: Names of the nodes that have a maintenance switch (role node_agent). The others carry no sessions of users, and nothing is handed over.
      maintenance_enter_loadbalancers:
        type: list
        elements: str
        required: true
        description: Names of the loadbalancers.
      maintenance_enter_floating:
        type: bool
        default: false
        description: Whether the site has floating addresses. The role then waits until the hoster has moved them.
      maintenance_enter_mailservers:
        type: list
        elements: str
        required: true
        description: Names of the mailservers.
