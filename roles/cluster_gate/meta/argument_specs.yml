argument_specs:
  main:
    short_description: Stop a play unless the cluster is healthy enough
    description:
      - Checks all nodes at the same time, evaluates the cluster as a whole (mail.ha.cluster_health_info), prints the evidence, and fails
        unless the cluster is as expected.
      - The verdict is left in cluster_gate_verdict.
    author: [ha-mail]
    options:
      cluster_gate_expect:
        type: str
        choices: [full, nothing]
        default: full
        description: Expected state of the cluster. With nothing the role does not fail, and the play reads cluster_gate_verdict.
      cluster_gate_may_lose:
        type: str
        default: ''
        description: >-
          The host that is to be taken out of service, or is broken. When given, the gate opens if all other nodes answer and would carry on
          without it; the cluster need not be fully redundant.
      cluster_gate_unused:
        type: str
        default: ''
        description: >-
          A host that must carry no load: it holds no address, leads nothing, and no load balancer sends it sessions or has some with it. The cluster
          need not be fully redundant, but all nodes have to answer.
      cluster_gate_well:
        type: str
        default: ''
        description: >-
          A host that must be healthy, regardless of the others: its checks find nothing wrong, and if it is in service it has its share of addresses and
          sessions.
      cluster_gate_show:
        type: bool
        default: true
        description: Whether to print the evidence also when the gate opens.
      cluster_gate_patience:
        type: int
        default: 0
        description: Timeout in seconds for retrying the check. By default it is made once.
      cluster_gate_timeout:
        type: int
        default: 60
        description: >-
          Seconds after which a node that hangs counts as not answering. Longer than all its checks need on a busy machine; each of them has a
          shorter limit.
      cluster_gate_max_waiting:
        type: int
        default: 120
        description: >-
          Seconds for which mail to the service's own domains may wait in a queue. It is retried after 5, 10, 20, 40 and
          80 s, so older mail has failed five times. Drills use a lower value at their end, when no more mail is sent.
      cluster_gate_nodes:
        type: dict
        required: true
        description: >-
          All nodes that the cluster should have, each with groups (of the inventory), address, and checks, the names of those that it must answer.
          Without checks, a node must answer the standard checks of its groups (filter mail.ha.health_checks).
      cluster_gate_firewalls:
        type: dict
        default: {}
        description: >-
          Members of the firewall pair in the same form, if an earlier play has asked them with tasks_from firewall.
          Only mail.ha.check_health does that, because they need their own kind of connection; other plays do not check
          them.
      cluster_gate_addresses:
        type: list
        elements: dict
        required: true
        description: Service VIPs and seats with the hosts that may hold them.
        options:
          name:
            type: str
            required: true
            description: Name of the VIP or seat.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address.
          address6:
            type: str
            description: A second address, IPv6, that moves together with the first.
          holders:
            type: list
            elements: str
            required: true
            description: Names of the hosts that may hold it, the preferred one first.
          vrid:
            type: int
            description: Used only by keepalived.
          prefers:
            type: str
            description: Not used here; the order of holders has the preference.
      cluster_gate_stored_placement:
        type: bool
        default: false
        description: Whether this host stores who holds the seats. The newest stored placement replaces the holders in cluster_gate_addresses.
      cluster_gate_checks:
        type: dict
        description: >-
          Options of the checks that this host must answer, by their names; those of the module of each. By default they
          are built from the variables that follow, which the wiring uses for the same purpose.
      cluster_gate_near:
        type: list
        elements: dict
        description: Check vrrp. The VIPs and seats in this host's networks, for which it sends ARP requests.
        options:
          name: {type: str, required: true, description: Name of the VIP or seat.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
      cluster_gate_seats:
        type: dict
        description: Check dovecot. Address of each seat by its name.
      cluster_gate_members:
        type: list
        elements: str
        description: Check patroni. Names of all databases.
      cluster_gate_patroni_url:
        type: str
        description: Check patroni. URL of the REST API on this host.
      cluster_gate_etcd_urls:
        type: dict
        description: Check etcd. Client URL of each member by its name.
      cluster_gate_mail_store_engine:
        type: str
        choices: [glusterfs, mounted, local]
        description: Check mail_store. The engine, as in role mail_store; local for a replicated store.
      cluster_gate_mail_store_path:
        type: path
        description: Check mail_store. Mount point of the store.
      cluster_gate_mail_store_source:
        type: str
        description: Check mail_store. What must be mounted there with engine mounted; empty accepts any source.
      cluster_gate_mail_store_volume:
        type: dict
        description: Check mail_store. The GlusterFS volume, as mail.ha.mail_store_info takes it.
      cluster_gate_delivery_socket:
        type: path
        description: Check postfix_queue. Dovecot's LMTP socket. Mail that is deferred there for a minute is a problem.
      cluster_gate_domains:
        type: list
        elements: str
        description: Check postfix_queue. The service's own domains, to which cluster_gate_max_waiting applies.
      cluster_gate_endpoints:
        type: list
        elements: dict
        description: Check certificates. Where this host connects, as mail.ha.certificate_served_info takes it.
      cluster_gate_ca_file:
        type: str
        description: Check certificates. PEM file of the CA on this host; empty skips the verification of signatures.
      cluster_gate_commands:
        type: list
        elements: dict
        required: true
        description: Checks of this host as commands that change nothing, in the form that mail.ha.commands_info takes.

  batch:
    short_description: The gate for a batch of a serial play
    description:
      - >-
        Runs mail.ha.check_health as a separate process, and fails with its output. That process inherits the options
        and passwords of the run.
    author: [ha-mail]
    options:
      cluster_gate_may_lose:
        type: str
        default: ''
        description: The host that is to be taken out of service. Without it, the cluster must be fully redundant.
      cluster_gate_playbook:
        type: path
        default: "{{ role_path | dirname | dirname }}/playbooks/check-health.yml"
        description: The playbook that checks the cluster.
