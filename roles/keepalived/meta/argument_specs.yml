argument_specs:
  main:
    short_description: Service VIPs on load balancers, seats on mail servers, by VRRP
    options:
      keepalived_packages:
        type: list
        elements: str
        default: [keepalived]
        description: Debian packages.
      keepalived_address:
        type: str
        required: true
        description: >-
          This host's own address, IPv4 or IPv6. VRRP adverts are sent from it, peers know it, and the VIPs are added to its interface.
      keepalived_address6:
        type: str
        default: ''
        description: >-
          This host's IPv6 address, where keepalived_address is IPv4 and there are IPv6 instances. Their adverts are sent from it, because
          VRRP uses the address family of the address that it moves.
      keepalived_interface:
        type: str
        default: ''
        description: Interface of the VIPs. If empty, the interface with keepalived_address, which is found from the facts.
      keepalived_planned_interface:
        type: str
        default: ''
        description: The interface that gets keepalived_address earlier in the same run, so that the facts do not have it yet.
      keepalived_instances:
        type: list
        elements: dict
        required: true
        description: Addresses that move between hosts. This host takes part in those that list it in holders.
        options:
          name:
            type: str
            required: true
            description: Name of the VIP or seat; lower-case letters, digits, hyphens.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address, without a prefix length.
          address6:
            type: str
            description: A second address, IPv6, that moves together with the first.
          vrid:
            type: int
            required: true
            description: VRRP virtual router id, 1 to 255, unique in the network.
          holders:
            type: list
            elements: str
            required: true
            description: Names of the hosts that may hold it, the preferred one first.
          checks:
            type: list
            elements: str
            choices: [haproxy, dovecot, mail_store]
            description: Those of keepalived_checks that count for this address. All of them by default.
          group_size:
            type: int
            description: Number of hosts among which addresses of this kind move; it sets the priority steps. All peers by default.
          prefers:
            type: str
            description: Not used by this role, which uses holders.
      keepalived_peers:
        type: list
        elements: dict
        required: true
        description: The hosts that take part in any of the instances. This host may be among them.
        options:
          name:
            type: str
            required: true
            description: Host name as in holders.
          address:
            type: str
            required: true
            description: Its address, of the same family as keepalived_address.
          address6:
            type: str
            description: Its IPv6 address; needed where keepalived_address6 is set and it holds an IPv6 instance too.
          fqdn:
            type: str
            description: Not used by this role.
      keepalived_checks:
        type: list
        elements: str
        choices: [haproxy, dovecot, mail_store]
        required: true
        description: >-
          What has to work here for this host to be preferred. A host whose haproxy or dovecot fails gives its addresses to any other host. A
          host whose mail_store fails holds no address; if it fails on all hosts, no host holds one (fail closed).
      keepalived_copied:
        type: list
        elements: str
        description: >-
          Addresses whose priority depends on the local replica. Role replicator writes the number to add into
          /run/ha-mail/copies/NAME.
      keepalived_advert_interval:
        type: float
        required: true
        description: Seconds between VRRP adverts.
      keepalived_down_after_adverts:
        type: int
        required: true
        description: >-
          Adverts that have to be missing until a backup takes over (plus up to one interval that orders the backups).
          Six where the objectives leave time for it, so that a busy host, or a virtual machine that is frozen for a
          moment, keeps its addresses. Never less than three, as in RFC 9568.
      keepalived_startup_delay:
        type: float
        default: 1
        description: >-
          Seconds for which a starting daemon only listens. Switch ports and bonds that just came up lose frames, and a host that
          hears no other host would take all addresses.
      keepalived_garp_repeat:
        type: int
        default: 3
        description: Gratuitous ARPs (or neighbour advertisements) in a row when an address is taken over. More than one, because one may be lost.
      keepalived_garp_delay:
        type: int
        default: 1
        description: Seconds until the gratuitous ARPs are repeated.
      keepalived_garp_refresh:
        type: int
        default: 5
        description: >-
          Seconds between additional gratuitous ARPs, as long as the address is held. Without them an address can stay
          unreachable after a partition has healed, until the neighbours' ARP caches expire.
      keepalived_check_interval:
        type: float
        required: true
        description: Seconds between two runs of the checks haproxy and dovecot.
      keepalived_check_timeout:
        type: float
        required: true
        description: Seconds after which a run counts as failed, so that a daemon that hangs is noticed. One failed run is enough.
      keepalived_recovery:
        type: int
        default: 10
        description: >-
          Seconds, 1 or more, for which a check must succeed after a failure until this host is preferred again. If this is too short, a busy host, for
          example after its return, takes and loses its addresses several times, and mail that is being delivered at each move may arrive twice.
      keepalived_settle:
        type: int
        default: 30
        description: >-
          Seconds, 1 or more, for which the mail store must work after a fault until this host takes its addresses back from others. Healing takes about
          that long, and a move during it interrupts deliveries, which may then arrive twice.
      keepalived_hold_down:
        type: int
        default: 60
        description: >-
          Seconds for which a host that has lost its addresses unplanned must be healthy, and its mailboxes in sync,
          until they fail back. Each relapse within 30 minutes doubles it, up to 16 times as long. 0 is no hold-down.
      keepalived_witnesses:
        type: list
        elements: str
        default: []
        description: >-
          Addresses of all other nodes that answer at keepalived_witness_port. A host that reaches none of them is
          partitioned, and does not keep the addresses that it has taken.
      keepalived_witness_port:
        type: int
        default: 0
        description: TCP port of their agents. With 0 no node is asked.
      keepalived_haproxy_port:
        type: int
        default: 8404
        description: HAProxy's status port on 127.0.0.1.
      keepalived_dovecot_port:
        type: int
        default: 10100
        description: Dovecot's health port on keepalived_address.
      keepalived_mail_store_path:
        type: path
        default: /srv/mail
        description: Where the mail store is mounted. When an address leaves this host, deliveries that came over it and have a file open there are ended.
      keepalived_mail_store_probe:
        type: str
        default: /usr/local/lib/ha-mail/mail-store-probe
        description: >-
          Program, with its arguments, that exits with 0 if the mail store took a write and its fsync. The playbooks set
          C(vrrp-check ping) with the port of C(mail-store-health) (role mail_store). The resident checker sends that
          PING itself; keepalived starts any other program for each probe.
      keepalived_mail_store_user:
        type: str
        default: vmail
        description: User that runs a custom probe and may write to the mail store.
      keepalived_mail_store_interval:
        type: float
        required: true
        description: Seconds between two probes.
      keepalived_mail_store_timeout:
        type: float
        required: true
        description: >-
          Seconds after which a probe counts as failed; one failure is enough. Must be longer than a shared file system
          stalls when another node is lost (GlusterFS 3.5 s), or all remaining nodes would release their seats at that
          moment.
