argument_specs:
  main:
    short_description: The node exporter, and the daemon that runs the health checks and remedies of a node
    options:
      node_monitor_address:
        type: str
        required: true
        description: Address on which both daemons listen. It must be in the node's certificate.
      node_monitor_ports:
        type: dict
        required: true
        description: TCP ports by name; node_exporter, node_monitor, and those that the remedies probe.
      node_monitor_checks:
        type: dict
        required: true
        description: Options of each health check, as mail.ha.check_options returns them. They may contain passwords.
      node_monitor_placement:
        type: bool
        required: true
        description: Whether the report includes the seat placement that this node has stored.
      node_monitor_scrape:
        type: list
        elements: dict
        required: true
        description: Metrics of local daemons to pass through.
        options:
          job: {type: str, required: true, description: The metrics are served at /metrics/JOB.}
          url: {type: str, required: true, description: Where the node fetches them.}
      node_monitor_members:
        type: dict
        required: true
        description: The members of each group of the cluster, with name and address. Remedies consult these peers.
      node_monitor_patroni_url:
        type: str
        required: true
        description: URL of this node's Patroni; empty if it has none.
      node_monitor_probers:
        type: list
        elements: str
        default: []
        description: The addresses whose successful probes stay out of the journals of mail servers and load balancers.
      node_monitor_probe_domain:
        type: str
        default: ""
        description: Domain of the probe accounts.
      node_monitor_remedies:
        type: str
        choices: [act, report, none]
        default: act
        description: Whether remedies act, only report what they would do, or are off (docs/remedies.md).
      node_monitor_hardware:
        type: list
        elements: dict
        default: []
        description: The devices that this host must have. Without an entry, a device that has vanished raises no alert.
        options:
          kind:
            type: str
            required: true
            choices: [raid, multipath, bond, smart]
            description: An md array, a multipath map, a bond, or a disk with SMART.
          name:
            type: str
            required: true
            description: Name of the map or bond. For an array or disk, a path that is absolute or relative to /dev.
          expected:
            type: int
            description: Number of disks in sync, paths or links; 2 if omitted. Ignored for smart.
      node_monitor_extra_collectors:
        type: list
        elements: str
        default: []
        description: Additional collectors of the node exporter, such as hwmon. Only a few are on, to save CPU time.
      node_monitor_packages:
        type: list
        elements: str
        default: [prometheus-node-exporter, dbus]
        description: Debian packages. The exporter queries systemd through D-Bus. smartmontools is added where needed.
