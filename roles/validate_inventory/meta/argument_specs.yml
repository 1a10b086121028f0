# `main` and `host` are the role's own inputs. `site`, `node` and `lab` describe the variables that inventories set for the
# site as a whole, for one node, and for the lab: the check takes the known names, types and keys from here.
argument_specs:
  main:
    short_description: Refuse a wrong inventory before any host is contacted
    description:
      - Checks the whole inventory on the control node and reports everything that is wrong with it at once.
      - Errors end the play, warnings are printed. No host is contacted and no secret is made or printed.
    author: [ha-mail]
    options:
      validate_inventory_certificate_days:
        type: int
        default: 14
        description: >-
          Days before a service certificate expires from which there is a warning. Two weeks are enough for a manual
          renewal, even with a weekend and a mistake.
      validate_inventory_roles_dir:
        type: path
        description: Directory of the roles. Their argument specs list all known variables. The parent of this role by default.
      validate_inventory_wiring_dir:
        type: path
        description: >-
          Directory of the playbooks' group_vars (wiring and services.yml). Their variables are known and calculated, so they are
          not checked here. By default the one beside the roles.

  host:
    short_description: Refuse a host with another operating system
    description: The first task on a host. It needs facts (distribution), so it runs when the host is reached, before any change.
    author: [ha-mail]
    options:
      validate_inventory_distribution:
        type: str
        default: Debian
        description: >-
          The operating system that all roles need, as Ansible's facts name it. Packages, paths and unit names are Debian's.
      validate_inventory_distribution_major_versions:
        type: list
        elements: str
        default: ['13']
        description: Releases of this operating system that the roles are tested with.

  site:
    short_description: Variables of a site
    description: Set once for all hosts, in group_vars/all of an inventory.
    author: [ha-mail]
    options:
      mail_service_name:
        type: str
        required: true
        description: Name of the mail service in DNS, which clients connect to and which certificates are made for, as in mail.example.org.
      mail_service_alternative_names:
        type: list
        elements: str
        default: []
        description: Additional names of the service which its certificate has to cover. None by default.
      mail_internal_domain:
        type: str
        required: true
        description: >-
          Domain of the nodes' own names, as in nodes.example.org. It need not exist in DNS, because every node has these names in its hosts file.
      mail_secrets_dir:
        type: path
        required: true
        description: >-
          Absolute path of the directory on the control node for generated secrets: passwords, keys and the internal certificate
          authority. They are generated only once. Keep it out of version control, or encrypt it with ansible-vault.
      mail_secrets_encrypted:
        type: bool
        default: false
        description: Whether new secrets are written encrypted with the vault password of the run, which every run then needs.
      mail_secrets_replace:
        type: raw
        description: >-
          Files or folders of mail_secrets_dir that this run may replace on the nodes; see docs/secrets.md. Give it with
          -e for one run, separated by commas.
      mail_state_dir:
        type: path
        description: >-
          Absolute path of the directory on the control node for saved firewall configurations, drill evidence, reports
          and logs, outside the inventory. By default state/ in the site's directory, or .cache/ in a checkout.
      mail_lock_seconds:
        type: int
        default: 600
        description: >-
          Seconds, 10 or more, until the cluster lock of a failed or killed run expires. A live run renews it five times
          in this period. The control node of the failed run does not have to wait.
      mail_lock_force:
        type: bool
        default: false
        description: >-
          Takes the cluster lock from its holder, and continues even if most database nodes are down. Give it with -e
          for one run, after making sure that no other run is active.
      mail_rollout:
        type: str
        choices: [staged, parallel]
        default: staged
        description: >-
          Whether new settings of the mail daemons go to one node first, which is rolled back if it stops carrying
          mail; see docs/applying-changes.md.
      mail_force_roles:
        type: bool
        default: false
        description: Makes mail.ha.site apply all roles, also those that have neither changed nor drifted.
      mail_host_order:
        type: dict
        description: >-
          The order of hosts where it matters: it sets VRRP priorities, and the first three mail servers hold the
          GlusterFS bricks. AWX does not keep the inventory's order, so set this if a group is not sorted by name.
          Hosts that are not listed follow, sorted by name.
        options:
          loadbalancers: {type: list, elements: str, description: Names of the load balancers.}
          mailservers: {type: list, elements: str, description: Names of the mail servers.}
      mail_overlay_network:
        type: str
        description: >-
          For machines without a common network, as at a hoster: a private IPv4 /24 that role overlay builds between their
          mail_public_address. Every mail_address and the seats are in it. By default the machines' own network is used.
      mail_floating_addresses:
        type: list
        elements: str
        default: []
        description: >-
          Public addresses that the hoster routes to one machine at a time, moved by mail_floating_commands. At most ten; needs
          mail_overlay_network.
      mail_floating_commands:
        type: dict
        description: Two shell commands that ask and instruct the hoster; roles/floating_address/README.md has examples.
        options:
          who_has:
            type: str
            required: true
            description: Prints the mail_hoster_id of the machine to which $ADDRESS is routed, or nothing.
          bring_here:
            type: str
            required: true
            description: Routes $ADDRESS to the machine $MACHINE.
      mail_floating_secrets:
        type: dict
        default: {}
        description: Files for these commands, name to content, such as a header with an API token. They are in the directory $SECRETS.
      mail_networks:
        type: list
        elements: dict
        required: true
        description: Networks of the site. All addresses of nodes, VIPs and seats must be in one of them.
        options:
          name:
            type: str
            required: true
            description: Name of the layer-2 segment; its IPv4 and its IPv6 range carry the same name.
          cidr:
            type: str
            required: true
            description: The range, as in 192.0.2.0/24 or 2001:db8::/64.
      mail_admin_networks:
        type: list
        elements: str
        required: true
        description: Networks from which ssh to the nodes is allowed, the control node's among them.
      mail_firewall:
        type: dict
        default: {}
        description: >-
          Zones of the firewall pair, and what it allows besides the mail service; mail.ha.show_firewall_policy shows
          the resulting policy. Leave it out if this project does not manage the site's firewall.
        options:
          zones:
            type: list
            elements: dict
            required: true
            description: Zones that the pair separates. Traffic inside one zone does not pass the firewalls.
            options:
              name:
                type: str
                required: true
                description: Name of the zone.
              networks:
                type: list
                elements: str
                description: Networks of the zone, IPv4 and IPv6, as in 192.0.2.0/24. Zones do not overlap.
              internet:
                type: bool
                default: false
                description: Whether this is the zone of all addresses that are in no other zone. Exactly one zone must have this.
              interface:
                type: str
                description: Name of the zone on the firewalls, an interface or a zone of the device. Required if this project manages the firewalls.
              virtual:
                type: list
                elements: str
                description: >-
                  Addresses with prefix length that the active one of two Linux firewalls holds in this zone. None in a zone that is only
                  used to manage the firewalls.
              vrid:
                type: int
                description: VRRP virtual router identifier of these addresses, 1 to 255, unique in its network.
              neighbours:
                type: list
                elements: str
                description: Addresses that Linux firewalls ping to check whether this network works. Two or more that do not fail together.
              uplinks:
                type: list
                elements: dict
                description: >-
                  Only for Linux firewalls and the Internet zone, instead of interface, virtual, vrid and neighbours: two or more providers, the
                  preferred one first. Each provider must route the site's networks to the pair, regardless of the others.
                options:
                  name:
                    type: str
                    required: true
                    description: Name of the uplink, letters, digits and underscores; mail_firewall_addresses has an address for each.
                  interface:
                    type: str
                    required: true
                    description: Interface of the firewalls.
                  virtual:
                    type: list
                    elements: str
                    required: true
                    description: Addresses with prefix length that the active firewall holds there, to which the provider routes the site's networks.
                  vrid:
                    type: int
                    required: true
                    description: VRRP virtual router identifier of these addresses, 1 to 255, unique in its network.
                  gateways:
                    type: list
                    elements: str
                    required: true
                    description: Addresses of the provider's router in that network, one of each family that the provider has.
                  probes:
                    type: list
                    elements: str
                    required: true
                    description: >-
                      Addresses behind the provider that answer pings, two or more of each family. The uplink counts as dead when none of them
                      answers. Choose addresses that do not fail together and are in the provider's own network, for example its resolvers.
          rules:
            type: list
            elements: dict
            description: Rules of the site. They are applied before those of the mail service.
            options:
              name:
                type: str
                required: true
                description: What the rule is for.
              from:
                type: list
                elements: str
                required: true
                description: Zones, groups of the inventory, addresses, networks, `any`, `admin` or `all`.
              to:
                type: list
                elements: str
                required: true
                description: Destination, with the same choices as from.
              protocol:
                type: str
                choices: [tcp, udp, icmp, any]
                default: tcp
                description: Protocol; icmp means ICMPv6 where the addresses are of IPv6.
              ports:
                type: list
                elements: str
                description: Ports (`25`) and ranges (`49152-49251`), for tcp and udp.
              action:
                type: str
                choices: [allow, deny]
                default: allow
                description: Whether the traffic passes.
              log:
                type: bool
                default: false
                description: Whether matching traffic is logged, at most ten times a minute.
              limit:
                type: dict
                description: New connections of one source address (IPv6, of one /64).
                options:
                  per_minute:
                    type: int
                    required: true
                    description: Connections in a minute.
                  burst:
                    type: int
                    required: true
                    description: Connections at once.
          nat:
            type: list
            elements: dict
            description: Connections whose source address is replaced when they leave a zone (NAT).
            options:
              name:
                type: str
                required: true
                description: What the entry is for.
              from:
                type: str
                required: true
                description: Zone that they come from.
              to:
                type: str
                required: true
                description: Zone that they go to.
              sources:
                type: list
                elements: str
                description: Source addresses and networks. By default all in the zone.
              protocol:
                type: str
                choices: [tcp, udp, icmp, any]
                default: any
                description: Protocol.
              ports:
                type: list
                elements: str
                description: Destination ports. By default all.
              address:
                type: str
                description: >-
                  The new IPv4 source address. If it is a service VIP, mail servers use the name of the service in HELO.
              address6:
                type: str
                description: The new IPv6 source address.
          sync_interface:
            type: str
            description: Interface of two Linux firewalls for the link between them.
      mail_firewall_platform:
        type: str
        choices: [cisco_asa, fortinet, juniper_junos, linux, vyos]
        description: Kind of the devices in the group `firewalls`, as netmiko names it.
      mail_firewall_version:
        type: str
        description: Beginning of the software version that the firewalls must have. By default any version is accepted.
      mail_firewall_known_hosts:
        type: path
        description: File with the host keys of the firewalls, in addition to the user's own.
      mail_firewall_addresses:
        type: dict
        description: Addresses of a Linux firewall itself, by the name of the zone or uplink; `sync` is the one on the link between the two.
      mail_service_vips:
        type: list
        elements: dict
        required: true
        description: >-
          Addresses which clients and other mail servers connect to. All of them are in DNS under mail_service_name. At least two,
          each with a different load balancer as its preferred holder. Empty where clients use the mail_public_address of the load balancers.
        options:
          name:
            type: str
            required: true
            description: Name of the VIP, a host name label.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address without prefix length.
          vrid:
            type: int
            required: true
            description: VRRP virtual router identifier, 1 to 255, unique in its network.
          prefers:
            type: str
            required: true
            description: The load balancer that normally holds it.
      mail_further_services:
        type: list
        elements: dict
        default: []
        description: >-
          Additional client services of the site, besides the built-in ones (mail_services). One entry is enough: load
          balancers, mail servers, host firewalls, the firewall pair and the checks are configured from it. Delete the
          entry to remove the service everywhere.
        options: &client_service
          name:
            type: str
            required: true
            description: Name in logs and statistics; lower-case letters, digits and underscores.
          port:
            type: int
            required: true
            description: Port on the service VIPs.
          protocol:
            type: str
            required: true
            choices: [smtp, submission, imap, pop3, sieve]
            description: >-
              Protocol of the service. Postfix serves smtp (mail from other servers) and submission (mail from users who log in), Dovecot serves
              the others.
          tls:
            type: str
            required: true
            choices: [implicit, starttls]
            description: Whether TLS starts at once or after the command STARTTLS. Logins without TLS are refused. Other mail servers use starttls only.
          proxied_port:
            type: int
            description: >-
              Port on the mail servers to which the load balancers send the connections. By default port plus 10000.
          from:
            type: list
            elements: str
            default: [any]
            description: Who may use it, `any`, `admin` (mail_admin_networks), groups of the inventory, addresses and networks.
          limit:
            type: dict
            default: {per_minute: 240, burst: 400}
            description: >-
              New connections of one source address that the firewall pair allows. An office of a hundred people behind
              one address reconnects at once after an outage, with four connections each; what one address may keep open
              is limited by the load balancers.
            options:
              per_minute:
                type: int
                required: true
                description: Connections in a minute.
              burst:
                type: int
                required: true
                description: Connections at once.
          check:
            type: str
            choices: [postfix, dovecot, submission]
            description: >-
              The daemon whose health decides whether a mail server gets connections. By default the one that serves the
              protocol; for submission both, because Dovecot checks the passwords.
          balance:
            type: str
            choices: [roundrobin, leastconn]
            description: >-
              How connections are spread over the mail servers. By default in turn for Postfix, and to the one with the
              fewest for Dovecot.
          idle:
            type: str
            description: Longest time without data in a session, as in 30m. By default haproxy_smtp_timeout or haproxy_imap_timeout.
          check_certificate:
            type: bool
            default: true
            description: >-
              Whether mail.ha.check_certificates and mail.ha.check_drift ask for the certificate that is served there.
      mail_services_off:
        type: list
        elements: str
        default: []
        description: Names of built-in services that the site does not offer, for example pop3s or sieve.
      mail_services:
        type: list
        elements: dict
        description: The built-in client services, from playbooks/group_vars/all/services.yml. Do not set it; change the services with the two variables above.
        options: *client_service
      mail_cluster_ports:
        type: dict
        description: >-
          Ports on which the nodes talk to each other, from the same file. Do not set it either. mail_ports has them together with those of all
          client services, for rules of the site such as mail_firewall.rules.
      mail_service_catalogue:
        type: list
        elements: dict
        description: >-
          The allowed connections, derived from the two above. Do not set it; the firewalls of the hosts and of the site
          follow it.
      mail_seats:
        type: list
        elements: dict
        required: true
        description: >-
          Shards of the mailboxes, each with an internal VIP. Each mail server holds some of them. With four for each
          mail server, the load of a dead one is distributed over all others.
        options:
          name:
            type: str
            required: true
            description: Name of the seat, a host name label. Do not change it later, because the directory stores it with each user.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address without prefix length, in the mail servers' network.
          vrid:
            type: int
            required: true
            description: VRRP virtual router identifier, 1 to 255, unique in its network.
          holders:
            type: list
            elements: str
            description: >-
              Mail servers that may hold it, in order of preference. By default calculated once and then stored
              (docs/operations.md).
          further_copies:
            type: list
            elements: str
            description: >-
              Mail servers that keep an additional replica of its mailboxes, with the strategy replicated. A holder in
              this list is ignored.
      mail_sites:
        type: list
        elements: dict
        default: []
        description: >-
          The two sites of a service with a second site, the same in both inventories. The inventory's own site is the
          entry whose name is one of its groups. The order only sets the MX preference (10, 20). Needs the replicated
          store and the queue journal. None by default.
        options:
          name:
            type: str
            required: true
            description: Name of the site's group in its inventory, as in site_a.
          inventory:
            type: raw
            description: >-
              Absolute path of the site's inventory on the control node, or a list of such paths. Only playbooks that
              work on both sites need it, such as mail.ha.add_site.
          mailservers:
            type: dict
            required: true
            description: The site's mail servers, host name to mail_address.
          databases:
            type: dict
            required: true
            description: The site's database nodes, host name to mail_address.
          seats:
            type: dict
            required: true
            description: The site's seats, name to address. Both sites have the same names.
          client_addresses:
            type: list
            elements: str
            required: true
            description: Addresses that mail_service_name points to while this site is active.
          mx_name:
            type: str
            description: Name of the site in MX records, as in mx-a.example.org. Required with mail_internet.
          outgoing_addresses:
            type: list
            elements: str
            description: >-
              Public addresses from which the site's mail leaves, for the SPF records. By default its client_addresses.
          fence_command:
            type: str
            no_log: true
            description: >-
              Shell command on the control node that powers off all machines of the site. It must exit with 0 only when
              all of them are off. It runs with C(sh -e), which ignores a failure to the left of C(&&) or of a pipe.
              Without it and without a witness, an operator confirms that a lost site is off.
      mail_first_site:
        type: str
        description: >-
          With mail_sites, the site that creates an empty directory when neither site is installed yet. Give it with -e
          for that run. Any other new site becomes the passive one.
      mail_witness:
        type: dict
        description: >-
          A machine in a third place, with which the passive site of mail_sites takes over automatically. Its host is
          in the group C(witnesses) of one or both inventories, in no site, and has no other role. None by default.
        options:
          name:
            type: str
            description: Name of the host.
          address:
            type: str
            description: Its mail_address, which both sites reach. It need not be in mail_networks.
      mail_site_dns:
        type: dict
        no_log: true
        description: >-
          How the active site of mail_sites points mail_service_name to its client_addresses: either by dynamic updates
          (RFC 2136) with server, zone, key_name and key_secret, or by a command. By default an operator does it.
        options:
          server: {type: str, description: Address of the zone's primary name server. It should be in neither site.}
          port: {type: int, default: 53, description: Its port.}
          zone: {type: str, description: The zone that contains mail_service_name.}
          key_name: {type: str, description: Name of the TSIG key.}
          key_algorithm:
            type: str
            choices: [hmac-sha1, hmac-sha224, hmac-sha256, hmac-sha384, hmac-sha512]
            default: hmac-sha256
            description: Algorithm of the key.
          key_secret: {type: str, no_log: true, description: "The key in Base64, encrypted with ansible-vault."}
          ttl: {type: int, default: 60, description: TTL of the address records in seconds.}
          command:
            type: str
            description: >-
              Shell command that runs as root on a database node of the new active site, with SITE, NAME and ADDRESSES
              in its environment, and with C(sh -e).
      mail_site_bandwidth_mbit:
        type: int
        default: 0
        description: Limit in Mbit/s for filling the other site of mail_sites and for catching up; 0 for none.
      mail_nameservers:
        type: list
        elements: str
        default: []
        description: Addresses of the resolvers that the nodes ask, two or more. May differ between sites.
      mail_ntp_servers:
        type: list
        elements: str
        default: []
        description: Addresses or names of the time servers. May differ between sites. If empty, the distribution's servers.
      mail_domains:
        type: list
        elements: dict
        default: []
        description: Mail domains that the site receives mail for. The tables of the directory can also be filled by other means.
        options:
          name:
            type: str
            required: true
            description: The domain, as in example.org. Upper case, a final dot and Unicode are converted.
          catch_all:
            type: str
            description: Address that receives mail for addresses which do not exist. By default such mail is refused.
          alias_of:
            type: str
            description: Another domain of the site, whose accounts and aliases also get their mail under this one.
          enabled:
            type: bool
            default: true
            description: Whether mail for the domain is accepted.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: Whether the domain should exist; C(absent) removes it.
          senders:
            type: list
            elements: dict
            description: >-
              Senders that this domain refuses or allows, in the form of mail_senders, whose entries count for all other
              domains.
            options: &sender
              sender:
                type: str
                required: true
                description: An address, a domain, or a domain with a dot before it for all of its subdomains too, as in .example.com.
              action:
                type: str
                required: true
                choices: [refuse, accept]
                description: Whether its mail is refused, or accepted where another entry would refuse it.
              reason:
                type: str
                description: The reason, in one line.
      mail_accounts:
        type: list
        elements: dict
        default: []
        description: Mail accounts.
        options:
          address:
            type: str
            required: true
            description: Address and login name, as in anna@example.org.
          password:
            type: str
            description: >-
              The password in plain text, encrypted with ansible-vault. One is generated in mail_secrets_dir unless it
              or password_hash is given.
          password_hash:
            type: str
            description: The password as {SCHEME}hash, as doveadm pw prints it.
          quota:
            type: str
            description: >-
              Size limit of the mailbox with KB, MB, GB or TB, as in 1GB; a number without a unit means bytes, and 0
              means no limit.
          seat:
            type: str
            description: Name of the seat that serves the account. By default one is chosen when the account is created.
          enabled:
            type: bool
            default: true
            description: Whether the account can log in and receive mail.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: Whether the account should exist; C(absent) removes it.
          members:
            type: list
            elements: dict
            description: Other accounts that may open this mailbox over IMAP, with the login name MAILBOX*MEMBER.
            options:
              address: {type: str, required: true, description: The member's account.}
              rights: {type: str, choices: [read, full], default: read, description: What it may do in the mailbox.}
              send: {type: bool, default: false, description: Whether it may send as this account.}
          send_as:
            type: list
            elements: str
            description: >-
              Additional addresses of the site's own domains that the account may send mail as. Those of its aliases are
              among them anyway.
          forward:
            type: list
            elements: str
            description: Local or remote addresses to which its mail is forwarded.
          keep:
            type: bool
            default: true
            description: Whether forwarded mail stays in the mailbox as well. Only with C(forward) can it be false.
          renamed_from:
            type: str
            description: The address that the account had before. Mail, folders, filters and password stay.
          keep_old_address:
            type: bool
            default: true
            description: >-
              Whether the old address becomes an alias, with which its user can also continue logging in. Only with
              C(renamed_from).
          mailbox:
            type: str
            description: A removed mailbox that the account gets back; C(previous) is the last one that its address had. Without it a new one is empty.
      mail_aliases:
        type: list
        elements: dict
        default: []
        description: Addresses that are delivered elsewhere.
        options:
          address:
            type: str
            required: true
            description: Address of the alias.
          destinations:
            type: list
            elements: str
            description: >-
              Addresses that its mail goes to, here or elsewhere. Required, except to enable, disable or remove an alias.
          writers:
            type: list
            elements: str
            description: >-
              Who may write to it: addresses, domains, and C(members) for its destinations. By default everyone.
          members_send_as:
            type: bool
            default: true
            description: Whether the accounts that get its mail may send as it. Otherwise they need send_as.
          enabled:
            type: bool
            default: true
            description: Whether the alias works.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: Whether the alias should exist; C(absent) removes it.
      mail_senders:
        type: list
        elements: dict
        default: []
        description: Senders that the whole site refuses or allows.
        options: *sender
      mail_postmaster:
        type: str
        description: >-
          Address that gets the mail to postmaster@ and abuse@ of every domain. By default the first enabled account of the first domain in mail_domains.
      mail_expected_accounts:
        type: int
        default: 500
        description: >-
          Number of accounts that the site is sized for. Connection tracking, processes and memory are sized for it,
          assuming that one mail server is down. 500 suits small machines; the limits grow with it.
      mail_objectives:
        type: dict
        default: {}
        description: >-
          How fast the service must be back, and how much may be lost, when something fails. All timers are derived from
          this. Omitted values have their defaults. mail.ha.show_objectives shows the resulting times.
        options:
          rto:
            type: dict
            description: Recovery times, the longest time in seconds until every new session is answered again, for any single failure.
            options:
              smtp:
                type: float
                description: Seconds until mail from other servers is accepted. 3 by default; detecting a server that hangs takes most of it.
              submission:
                type: float
                description: Seconds until mail of users is accepted. 3 by default.
              imap:
                type: float
                description: >-
                  Seconds until users reach their mailboxes. 5 by default, because a shared store stalls for most of
                  that time when a node is lost.
              directory_write:
                type: float
                description: Seconds until accounts can be changed. 30 by default, and at least 8.5.
              site:
                type: float
                description: >-
                  Seconds until clients are served by the other site; 900 by default. Only mail_sites with mail_witness
                  and mail_site_dns can guarantee it. It also sets the TTL of DNS records.
          rpo:
            type: dict
            description: Acknowledged changes that may be lost when a machine or, for C(site), all of them are lost.
            options:
              queue:
                type: str
                description: >-
                  Accepted messages that wait for delivery. With C(returns_with_machine), the default, they are
                  unavailable while their machine is down. A number enables the queue journal, which copies each message
                  to another mail server. While no other one answers, C(0) defers new mail, and a higher number accepts
                  that many seconds of mail without a copy.
              mailbox:
                type: float
                description: Seconds of changes in mailboxes. 0 by default; every copy has to have a write before it is acknowledged.
              directory:
                type: float
                description: Seconds of changes of accounts. 0 by default; commits wait for a quorum of replicas.
              site:
                type: str
                description: >-
                  All changes, when a site is lost. C(returns_with_site), the default, promises nothing. With mail_sites
                  a number of seconds limits how far the other site may be behind, and C(0) accepts no mail without a
                  copy there. With one site a number is refused unless backups are made twice as often, and copied
                  elsewhere (O(mail_backups.places)).
      mail_allow_single_points:
        type: bool
        default: false
        description: Whether single points of failure are accepted, which turns these errors into warnings. Off, because a mail cluster should have none.
      mail_accepted_single_points:
        type: list
        elements: str
        default: []
        description: >-
          Names of hosts, racks and sites, and of dns, zone, ntp, firewall, provider, shared_store, control_node and
          ca_key, whose failure as a single point is accepted. mail.ha.check_redundancy warns of these and fails on all
          others that end a service. None by default.
      mail_drills_allowed:
        type: bool
        default: false
        description: >-
          Whether C(mail.ha.drill) may inject faults into this site. Off, because an unexpected drill is an outage.
      mail_backups:
        type: dict
        description: >-
          Settings for the hosts of the group C(backups); see docs/backups.md. By default backups are hourly, and kept
          for seven years.
        options:
          path: {type: path, default: /srv/mail-backup, description: Directory on the backup hosts.}
          times: {type: str, default: hourly, description: "Schedule of the backups, in the format of systemd.time(7)."}
          keep:
            type: dict
            default: {hourly: 48, daily: 30, weekly: 12, monthly: 12, yearly: 7}
            description: How many are kept, one for each of the last hours, days, weeks, months and years. A kind that is left out is not kept.
            options:
              hourly: {type: int, default: 0, description: Hours.}
              daily: {type: int, default: 0, description: Days.}
              weekly: {type: int, default: 0, description: Weeks.}
              monthly: {type: int, default: 0, description: Months.}
              yearly: {type: int, default: 0, description: Years.}
          directory_days: {type: int, default: 14, description: Days of point-in-time recovery for accounts.}
          key_kept: {type: str, default: '', description: "Checksum of the copy of the key that you keep elsewhere, as
            mail.ha.show_backups explains."}
          places:
            type: list
            elements: dict
            default: []
            description: Remote repositories.
            options:
              name: {type: str, required: true, description: A name for messages.}
              repository: {type: str, required: true, description: "A restic repository, such as sftp:user@host:/path
                or s3:https://host/bucket"}
              environment: {type: dict, default: {}, no_log: true, description: "What restic needs to log in there, such as AWS_ACCESS_KEY_ID."}
          upload_rate: {type: int, default: 0, description: Upload limit for remote repositories in KiB/s; 0 for none.}
          recipients:
            type: list
            elements: str
            default: []
            description: >-
              Public keys (age1..., ssh-ed25519 or ssh-rsa) for which the control node's backup is encrypted. Without
              any it is not backed up.
      mail_import:
        type: dict
        description: >-
          The old server, while mailboxes are imported; see docs/migrating.md. It has either host or path. In login and
          the paths, {address}, {local} and {domain} stand for an account's address and its parts.
        options:
          host: {type: str, description: "Name of its IMAP server, as in the certificate."}
          port: {type: int, description: "By default 993, or 143 with starttls."}
          tls: {type: str, choices: [implicit, starttls], default: implicit, description: The certificate is verified.}
          ca: {type: str, description: "Trusted certificates, as PEM text. By default Debian's."}
          login: {type: str, default: "{address}", description: A user's login name there.}
          master_user: {type: str, description: A user who may act for all others.}
          master_password: {type: str, no_log: true, description: That user's password.}
          master_separator:
            type: str
            description: Log in as USER*MASTER with this character, instead of with SASL's authorization identity.
          oauth:
            type: dict
            description: >-
              Log in with XOAUTH2. Microsoft 365 needs tenant, client_id and client_secret; Google Workspace needs
              service_account.
            options:
              tenant: {type: str, description: The ID or domain name of the Microsoft 365 tenant.}
              client_id: {type: str, description: The ID of the registered application.}
              client_secret: {type: str, no_log: true, description: The value of its secret.}
              service_account: {type: raw, no_log: true, description: The content of Google's JSON key file.}
              token_url: {type: str, description: "Another token endpoint, as for a national cloud."}
              scope: {type: str, description: Another scope than that of the provider's IMAP service.}
          pop3_port:
            type: int
            description: >-
              Where POP3 UIDLs are read; 0 for none. By default 995, or 110 with starttls, is tried, except with oauth.
          sieve_port:
            type: int
            description: Its ManageSieve port; 0 for none. By default 4190 is tried, except with oauth.
          sieve_path:
            type: str
            description: An account's Sieve directory on the backup host. By default sieve, beside or in path.
          path: {type: str, description: "An account's Maildir, mbox file or directory of those, on the backup host."}
          format:
            type: str
            choices: [maildir, maildir-fs, mbox]
            default: maildir
            description: Of path. With maildir-fs folders are nested directories, and not .Parent.Child.
          inbox_path: {type: str, description: "An mbox INBOX outside of path, such as /mnt/old/var/mail/{local}."}
          relay: {type: str, description: "SMTP server for the mail of accounts that have not moved. By default host."}
          relay_port: {type: int, default: 25, description: Its port.}
          workers: {type: int, default: 4, description: Accounts that are imported at a time.}
          map_folders:
            type: bool
            default: true
            description: Whether its folders for sent, deleted, junk and draft mail get our names.
          skip_folders:
            type: list
            elements: str
            default: []
            description: Folders that are not imported, with / between their parts. * matches any text.
          keep_folders:
            type: list
            elements: str
            default: []
            description: Folders that are imported whole, although they are views or Exchange's non-mail folders.
          backup_host: {type: str, description: The backup host that does the work. By default the first by name.}
          stage: {type: str, default: /srv/mail-import, description: Directory there for a copy of the old mail.}
      mail_password_page:
        type: dict
        description: The page on which users change their password; see docs/accounts.md. None by default.
        options:
          enabled: {type: bool, required: true, description: Whether the VIPs offer it.}
          port: {type: int, default: 8443, description: Its HTTPS port. 443 is free unless mail_internet is on.}
          minimum_length: {type: int, default: 12, description: Characters of a new password.}
      mail_webmail:
        type: dict
        description: Roundcube on the mail servers; see docs/webmail.md. None by default.
        options:
          enabled: {type: bool, required: true, description: Whether the VIPs offer it.}
          port: {type: int, default: 8444, description: Its HTTPS port. 443 is free unless mail_internet is on.}
      mail_help_desk:
        type: list
        elements: dict
        default: []
        description: People who may run ha-mail by ssh, without root; see docs/help-desk.md.
        options:
          name: {type: str, required: true, description: For the audit trail.}
          key: {type: str, required: true, description: Public SSH key.}
          domains: {type: list, elements: str, description: The domains that this person may work on; by default all.}
      mail_relays:
        type: list
        elements: dict
        default: []
        description: >-
          Servers through which outbound mail leaves; see docs/relays.md. Those that take the same mail are tried in
          this order. One without domains takes all other mail.
        options:
          name: {type: str, required: true, description: Its name in alerts and checks.}
          host: {type: str, required: true, description: Its host name or address.}
          port: {type: int, description: "By default 587, or 465 with implicit TLS."}
          tls:
            type: str
            choices: [starttls, implicit]
            default: starttls
            description: How TLS starts. The certificate is always verified.
          ca: {type: str, description: "Trusted certificates, as PEM text. By default Debian's."}
          certificate_name: {type: str, description: The name in its certificate. By default the host.}
          login: {type: str, description: "User name, if it needs one."}
          password: {type: str, no_log: true, description: That user's password.}
          recipient_domains:
            type: list
            elements: str
            description: It takes mail to these domains. A leading dot includes the subdomains.
          sender_domains:
            type: list
            elements: str
            description: It takes mail whose envelope sender is in these domains, unless the recipient has a relay.
          spf:
            type: list
            elements: str
            description: What the SPF record must allow for it, each as include:NAME, a:NAME, an address or a network.
      mail_ldap:
        type: dict
        description: Accounts, aliases and passwords from LDAP or Active Directory; see docs/ldap.md. None by default.
        options:
          servers:
            type: list
            elements: str
            required: true
            description: Host names as in their certificates, the preferred one first.
          port: {type: int, default: 636, description: Their port for LDAPS.}
          ca: {type: str, description: "Trusted certificates, as PEM text. By default Debian's."}
          kind:
            type: str
            choices: [ldap, active_directory]
            default: ldap
            description: Chooses the defaults of the filters and attributes.
          bind_dn: {type: str, required: true, description: A user who may read all accounts and groups.}
          bind_password: {type: str, required: true, no_log: true, description: That user's password.}
          base: {type: str, required: true, description: Where accounts and groups are searched.}
          account_filter: {type: str, description: The entries that are enabled accounts.}
          group_filter: {type: str, description: "The entries whose address is an alias for their members."}
          shared_filter: {type: str, description: "The entries that get a mailbox without a login."}
          contact_filter: {type: str, description: "The entries without an account whose outside address gets mail."}
          ignore_filter: {type: str, description: "The entries that cause no alert if they get no mail."}
          forward_attribute: {type: str, description: "Where the mail of an entry without an account goes."}
          address_attribute: {type: str, default: mail, description: The address of an account or a group.}
          alias_attribute: {type: str, description: Its additional addresses.}
          quota: {type: str, default: 1GB, description: Of new accounts.}
          interval_minutes: {type: int, default: 5, description: Time between two synchronizations.}
          disable_limit:
            type: int
            default: 10
            description: If more accounts and aliases have left LDAP at once, none is disabled, and an alert is sent.
          adopt:
            type: bool
            default: false
            description: Whether LDAP takes over existing accounts and aliases with its addresses, and their mail.
      mail_archive:
        type: dict
        description: A compliance archive; see docs/archive.md. None by default. With two sites, the same in both.
        options:
          enabled: {type: bool, required: true, description: Whether mail is archived. Turning it off deletes nothing.}
          host: {type: str, description: "The backup host that has it. Required with several, or with two sites."}
          address: {type: str, description: "That host's mail_address. Required with two sites."}
          path: {type: path, default: /srv/mail-archive, description: Directory on that host.}
          spool_mb:
            type: int
            default: 10000
            description: Space on each mail server for mail that waits for the archive. At this size mail is deferred.
          retention:
            type: dict
            default: {}
            description: For each domain, or "*" for all others, a period such as 90d or 10y. Without one mail stays.
          second_copy:
            type: dict
            description: A mirror at another place.
            options:
              location:
                type: str
                required: true
                description: USER@HOST:/PATH for rsync over SSH, or a mounted path. The directory has to exist.
              port: {type: int, default: 22, description: SSH port.}
              host_key: {type: str, description: "Public SSH key of that host. By default the first one is trusted."}
          head_command:
            type: str
            no_log: true
            description: Shell command on the archive's host that gets each signed head on standard input.
          auditors:
            type: list
            elements: dict
            default: []
            description: People with read-only access by SSH.
            options:
              name: {type: str, required: true, description: For the audit trail.}
              key: {type: str, required: true, description: Public SSH key.}
          forward:
            type: dict
            description: Another archive product, which gets each message with its envelope by SMTP.
            options:
              host: {type: str, required: true, description: Name or address of its SMTP server.}
              port: {type: int, default: 25, description: Its port.}
              address: {type: str, required: true, description: The recipient of the journal reports.}
              tls:
                type: str
                choices: [verify, encrypt, none]
                default: verify
                description: STARTTLS with a trusted certificate, with any certificate, or not at all.
      mail_internet:
        type: bool
        default: false
        description: >-
          Whether the site signs and filters mail, limits senders, rewrites forwards, gets public certificates and
          serves autoconfig; see docs/going-live.md. Off, so that an upgrade changes nothing unasked; new sites turn it
          on.
      mail_devices:
        type: list
        elements: dict
        default: []
        description: >-
          Devices and applications that send through port 25 without a login, also to other domains. Their mail is
          limited and signed like a user's. Needs C(mail_internet).
        options:
          name: {type: str, required: true, description: Names it in replies and alerts.}
          addresses:
            type: list
            elements: str
            required: true
            description: Addresses or networks from which it connects.
          senders:
            type: list
            elements: str
            required: true
            description: Addresses or whole domains of ours that it may use in From and as the envelope sender.
          recipients_per_hour: {type: int, description: By default C(rspamd_recipients_per_hour); 0 is no limit.}
          recipients_per_day: {type: int, description: By default C(rspamd_recipients_per_day); 0 is no limit.}
      mail_dkim_selectors:
        type: list
        elements: str
        default: [dkim1, dkim2]
        description: >-
          Names of the DKIM keys, in order of preference. Mail is signed with the first key that DNS shows for its
          domain. A new name creates a new key.
      mail_mta_sts_mode:
        type: str
        choices: [enforce, testing, none]
        description: >-
          Mode of the MTA-STS policy that the load balancers serve (RFC 8461). By default C(enforce), or C(testing) with
          C(mail_service_certificate_file).
      mail_service_key_type:
        type: str
        choices: [rsa, ecdsa]
        description: >-
          Type of the key that mail clients and servers see. By default an existing key stays and a new one is RSA,
          which all devices can use. With ACME it applies only to new keys; see roles/certificates/README.md.
      mail_acme:
        type: bool
        default: true
        description: >-
          Whether a site with C(mail_internet) gets its certificates by ACME, which accepts the CA's terms of service.
          C(mail_service_certificate_file) takes precedence for the mail services.
      mail_acme_directory:
        type: str
        default: https://acme-v02.api.letsencrypt.org/directory
        description: URL of the ACME server.
      mail_acme_key_number:
        type: int
        default: 1
        description: >-
          Number of the key in the mail services' ACME certificates. Add one to change to the next key, whose TLSA
          record is published already.
      mail_dns:
        type: dict
        description: What the DNS records need and the inventory does not say elsewhere; see docs/dns.md.
        options:
          service_addresses:
            type: list
            elements: str
            description: Public addresses of the service, where a router translates them to the service VIPs.
          spf_senders:
            type: list
            elements: str
            description: SPF mechanisms for other servers that send as all domains, such as include:spf.example.net.
          dmarc_policy:
            type: str
            choices: [none, quarantine, reject]
            default: quarantine
            description: What receivers should do with mail that fails DMARC. A domain may publish a stricter policy.
          report_address:
            type: str
            description: Address that gets the DMARC and TLS reports. By default postmaster@ of each domain.
          omit:
            type: list
            elements: dict
            description: Records that are neither printed nor checked.
            options:
              name:
                type: str
                description: Name of the records, in which an asterisk matches anything. By default all names.
              kind:
                type: str
                choices: [address, mx, ptr, spf, dkim, dmarc, reports, tlsa, mta-sts, tlsrpt, srv, caa]
                description: Kind of the records. By default all kinds.
      mail_virus_scan:
        type: bool
        default: false
        description: Whether a site with C(mail_internet) scans mail with ClamAV, which needs 3 GB on each mail server.
      mail_monitoring:
        type: bool
        default: false
        description: >-
          Whether the hosts of the group C(monitors) watch the site and send alerts; see docs/monitoring.md. Off, so
          that an upgrade installs nothing unasked; new sites turn it on.
      mail_alert_receivers:
        type: list
        elements: dict
        default: []
        no_log: true
        description: >-
          Where alerts are sent; see docs/alerts.md. One receiver of pages must work without this mail service.
        options:
          name: {type: str, required: true, description: "A unique name of letters, digits and ._-"}
          type:
            type: str
            required: true
            choices: [webhook, ntfy, pagerduty, slack, email]
            description: One of webhook, ntfy, pagerduty, slack and email.
          levels:
            type: list
            elements: str
            choices: [page, ticket, note]
            default: [page, ticket]
            description: Levels of the alerts that it gets.
          after_minutes:
            type: float
            default: 0
            description: Escalation delay, up to 1440. It gets only alerts that are still open and unacknowledged then.
          url:
            type: str
            description: >-
              URL of the webhook, the ntfy topic or Slack's incoming webhook. For pagerduty the Events API v2, by
              default that of the US region.
          token: {type: str, description: Bearer token for webhook and ntfy.}
          username: {type: str, description: "Login for webhook, ntfy and email."}
          password: {type: str, description: Password of that login.}
          routing_key: {type: str, description: Integration key for pagerduty.}
          relay: {type: str, description: Name or address of the SMTP server for email.}
          port: {type: int, description: "Port of the relay, 587 by default. 465 uses implicit TLS, others STARTTLS."}
          tls: {type: bool, description: Whether to use STARTTLS with the relay. True by default.}
          from: {type: str, description: Sender address for email.}
          to: {type: list, elements: str, description: Recipient addresses for email.}
      mail_alert_heartbeat_url:
        type: str
        default: ''
        no_log: true
        description: >-
          URL of a dead man's switch outside the site, which gets a POST each minute while monitoring works. None by
          default.
      mail_contacts:
        type: list
        elements: dict
        default: []
        description: People to call during an incident; see docs/incidents.md. Alerts are not sent to them.
        options:
          name: {type: str, required: true, description: Name of the person or team.}
          role: {type: str, description: Their role in an incident.}
          phone: {type: str, description: "Phone number, in quotes."}
          email: {type: str, description: An address that works without this mail service.}
      mail_power_commands:
        type: dict
        description: Shell commands on the control node that switch the power of a host (C(inventory_hostname)), for drills.
        options:
          kill:
            type: str
            description: The machine stops at once, but its kernel still closes open connections. For physical machines a reset is closest to this.
          'off':
            type: str
            description: Cuts the power. The machine sends no more packets.
          'on':
            type: str
            description: Restores the power. Does nothing if the machine has power.
          pause:
            type: str
            description: Freezes the machine.
          unpause:
            type: str
            description: Continues a frozen machine. Does nothing if it is running.
      mail_service_certificate_file:
        type: path
        description: >-
          PEM file on the control node with the public certificate of the service, followed by its intermediates. By
          default the internal CA issues one.
      mail_service_certificate_key_file:
        type: path
        description: PEM file on the control node with the key of that certificate, without passphrase; it may be encrypted with ansible-vault.

  node:
    short_description: Variables of one node
    description: Set beside the host in the hosts file.
    author: [ha-mail]
    options:
      mail_address:
        type: str
        required: true
        description: The node's own address in a service network, IPv4 or IPv6, without prefix length. VRRP, databases and mail use it.
      mail_address6:
        type: str
        description: An additional IPv6 address of the node, where mail_address is an IPv4 address.
      mail_public_address:
        type: str
        description: With mail_overlay_network, the address at which the other machines and clients reach this one.
      mail_public_address6:
        type: str
        description: A public IPv6 address of a load balancer at which clients are served too, where mail_public_address is IPv4.
      mail_outgoing_addresses:
        type: list
        elements: str
        description: >-
          Public addresses from which this mail server's mail leaves, where a router outside the inventory translates
          them. Only the SPF and PTR records follow from it.
      mail_bind_address:
        type: str
        description: The machine's own address, where a 1:1 NAT translates mail_public_address to it.
      mail_hoster_id:
        type: str
        description: What the hoster calls this machine, for mail_floating_commands. By default its mail_public_address.
      mail_rack:
        type: str
        description: >-
          Rack of the node. Nodes that share power, a switch or a virtualisation host are in the same rack.
          mail.ha.check_redundancy checks the loss of each whole rack. Unknown by default.

  lab:
    short_description: Variables of the lab
    description: Set by inventories/lab and tests/layouts only. A real site has none of them.
    author: [ha-mail]
    options:
      lab_name:
        type: str
        description: Name of the lab, from the environment variable LAB.
      lab_trust_anchor_file:
        type: path
        description: File with the DS record of the lab's DNS root.
      lab_octet:
        type: int
        description: Second octet of all its addresses.
      lab_management_prefix:
        type: str
        description: First three octets of the management network.
      lab_dmz_prefix:
        type: str
        description: First three octets of the service network.
      lab_wan_prefix:
        type: str
        description: First three octets of the network that simulates the Internet.
      lab_upa_prefix:
        type: str
        description: First three octets of the network between the firewalls and the provider isp-a, where a layout has one.
      lab_upb_prefix:
        type: str
        description: The same for the provider isp-b.
      lab_networks:
        type: list
        elements: str
        description: >-
          Names of the lab's networks. The addresses of network NAME begin with lab_NAME_prefix and lab_NAME_prefix6, and its interfaces are
          called NAME0.
      lab_range:
        type: str
        description: The network that holds all networks of the lab.
      lab_prefix6:
        type: str
        description: First three groups of the lab's IPv6 addresses. A layout that sets none of the IPv6 variables has no IPv6.
      lab_range6:
        type: str
        description: The IPv6 network that holds all IPv6 networks of the lab.
      lab_dmz_prefix6:
        type: str
        description: First four groups of the service network's IPv6 addresses.
      lab_wan_prefix6:
        type: str
        description: First four groups of the IPv6 addresses of the network that simulates the Internet.
      lab_upa_prefix6:
        type: str
        description: First four groups of the IPv6 addresses between the firewalls and isp-a.
      lab_upb_prefix6:
        type: str
        description: First four groups of the IPv6 addresses between the firewalls and isp-b.
      lab_store:
        type: path
        description: Directory on the control host that is used as shared storage. The lab makes and removes it.
      lab_store_mount:
        type: path
        description: Where a node mounts lab_store. By default it is not mounted.
      lab_foreign_domain:
        type: str
        description: Mail domain that simulates the rest of the world.
      lab_sync_prefix:
        type: str
        description: First three numbers of the addresses on the link between the lab's firewalls.
      lab_dmz_address:
        type: str
        description: Address of a host of the lab's infrastructure in the service network.
      lab_wan_address:
        type: str
        description: Address of a host of the lab's infrastructure in the network that simulates the Internet.
      lab_dmz_address6:
        type: str
        description: IPv6 address of a host of the lab's infrastructure in the service network.
      lab_wan_address6:
        type: str
        description: IPv6 address of a host of the lab's infrastructure in the network that simulates the Internet.
      lab_addresses:
        type: list
        elements: str
        description: Additional addresses of a node of the lab. Each is on the network whose prefix it begins with.
      lab_routes:
        type: list
        elements: str
        description: >-
          Routes of a node of the lab, as in `10.0.1.0/24 via 10.0.2.1`. By default, routes between the service network and the Internet go
          through the host with the address 2 in each of them.
      lab_forwards:
        type: bool
        description: Whether a node of the lab's infrastructure is a router.
      lab_drops_vrrp:
        type: bool
        description: Whether this router drops VRRP and packets with foreign source addresses, as a hoster's does.
      lab_stock:
        type: str
        choices: [installer, cloud]
        description: Makes the node like one from Debian's installer, without sudo, or cloud image, with the sudo user admin.
      lab_rent1_prefix:
        type: str
        description: First three octets of the subnet of the first rented machine.
      lab_rent2_prefix:
        type: str
        description: The same for the second.
      lab_rent3_prefix:
        type: str
        description: The same for the third.
      lab_only:
        type: str
        description: Names of the nodes to start, separated by commas. By default all.
