argument_specs:
  main:
    short_description: Packet filter of a node
    description:
      - Drops incoming traffic, except for what the rules allow, answers, loopback, and what IPv4 and IPv6 need to work.
      - The node rolls back changed rules automatically unless Ansible can still connect to it afterwards.
    author: ha-mail
    options:
      host_firewall_packages:
        type: list
        elements: str
        description: Debian packages of the packet filter.
      host_firewall_rules:
        type: list
        elements: dict
        description:
          - What may come in. The wiring derives it from the service catalogue, with ssh from the administrators' networks.
          - >-
            Empty by default, which allows nothing. The node rolls back such rules, because Ansible cannot connect
            either.
        options:
          name:
            type: str
            required: true
            description: What the rule is for; letters, digits, spaces and C(._-) only. It becomes the comment of the rule.
          protocol:
            type: str
            choices: [tcp, udp, vrrp]
            required: true
            description: C(vrrp) is IP protocol 112 and has no ports.
          ports:
            type: list
            elements: str
            description: Ports (C(25)) and ranges (C(49152-49251)). Required for tcp and udp.
          sources4:
            type: list
            elements: str
            description: IPv4 addresses and networks that may connect. No sources of either family means any source.
          sources6:
            type: list
            elements: str
            description: The same for IPv6.
      host_firewall_extra_rules:
        type: list
        elements: dict
        description: Additional rules of the site, in the same form, for example for a monitoring agent.
        options:
          name:
            type: str
            required: true
            description: What the rule is for; letters, digits, spaces and C(._-) only. It becomes the comment of the rule.
          protocol:
            type: str
            choices: [tcp, udp, vrrp]
            required: true
            description: C(vrrp) is IP protocol 112 and has no ports.
          ports:
            type: list
            elements: str
            description: Ports (C(25)) and ranges (C(49152-49251)). Required for tcp and udp.
          sources4:
            type: list
            elements: str
            description: IPv4 addresses and networks that may connect. No sources of either family means any source.
          sources6:
            type: list
            elements: str
            description: The same for IPv6.
      host_firewall_router:
        type: bool
        description: Whether the node forwards packets for others. Off, because no node of the cluster is a router; forwarded packets are then dropped.
      host_firewall_connections:
        type: int
        description:
          - >-
            Size of the conntrack table (C(net.netfilter.nf_conntrack_max)), for open connections and those that ended
            within two minutes. When it is full, the kernel drops new ones, those of health checks too. Each takes about
            320 bytes while it is tracked.
          - >-
            The wiring allows eight for each session that a load balancer takes (C(haproxy_maxconn)), on load balancers
            and mail servers. A session is two connections at a load balancer, and up to three at a mail server that
            passes it on to a seat.
          - The kernel's default depends on the memory (8192 with 1 GB) and is never lowered. With 0 it stays as it is.
      host_firewall_rollback_after:
        type: int
        description:
          - Seconds after which the node rolls back changed rules unless a new connection has confirmed them.
          - 45 s is enough for a busy control node to connect, and a mistake does not last long.
