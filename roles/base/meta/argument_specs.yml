argument_specs:
  main:
    short_description: Names, time, journal limits, kernel settings, security updates and administrators of a node
    options:
      base_packages:
        type: list
        elements: str
        description: Debian packages of this role. sudo is installed even if not listed, unless the node has sudo-ldap.
      base_hostname:
        type: str
        description: Short host name. It is the name in the inventory, so that logs and inventory agree.
      base_domain:
        type: str
        description: DNS domain of the nodes' internal names.
      base_hosts:
        type: list
        elements: dict
        description:
          - Entries of /etc/hosts. Nodes and seats find each other without a name server, so that a failover also works while DNS is down.
        options:
          name: {type: str, required: true, description: Short name.}
          fqdn: {type: str, required: true, description: Full name.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
      base_nameservers:
        type: list
        elements: str
        description: Addresses of recursive name servers for /etc/resolv.conf. If empty, the file is not changed.
      base_ntp_servers:
        type: list
        elements: str
        description: NTP servers or pools. If empty, the distribution's pool is used.
      base_journal_max_use:
        type: str
        description: Maximum disk space for the journal, in journald's notation (500M, 2G).
      base_sysctls:
        type: dict
        description:
          - Kernel settings by name. In containers only those of the network namespace (net.*) are applied, all others
            belong to the host.
      base_rolled_packages:
        type: list
        elements: str
        description:
          - >-
            Package name prefixes that unattended upgrades must leave alone, because upgrading them restarts a part of
            the cluster. They are upgraded by rolling maintenance, one node at a time.
      base_admin_user:
        type: str
        description: Login of the administrators, with sudo. Created only if C(base_admin_keys) is not empty.
      base_admin_keys:
        type: list
        elements: str
        description: Public ssh keys of the administrators. Other keys of that login are removed.
