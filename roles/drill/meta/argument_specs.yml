argument_specs:
  main:
    short_description: One drill, from the gate to the verdict
    description:
      - >-
        Runs on the control node, and checks its preconditions first. Fails if a guarantee is violated or a budget
        exceeded.
    author: [ha-mail]
    options:
      drill_fault:
        type: str
        required: true
        description: Name of the fault, a file in vars/faults.
      drill_more_faults:
        type: list
        elements: str
        default: []
        description: Faults that follow under the same ledger, each with its own verdict.
      drill_target:
        type: str
        description: >-
          Host that gets the fault. By default the one with the most impact: the active firewall, the VRRP master of the
          first service VIP, or the database leader.
      drill_allowed:
        type: bool
        default: false
        description: Whether drills are allowed on this site. Off by default, because an unexpected drill is an outage.
      drill_failures:
        type: list
        elements: dict
        required: true
        description: Predicted and allowed times, `failures` of the filter `mail.ha.objectives`.
      drill_firewalls:
        type: list
        elements: dict
        default: []
        description: >-
          Members of the firewall pair with `name` and an empty `address`. Empty if the site does not manage its firewalls here.
      drill_firewall_devices:
        type: dict
        default: {}
        description: Interfaces of Linux firewalls, `inside` and `outside`. Empty for others, which can only lose their power.
      drill_loadbalancers:
        type: list
        elements: dict
        required: true
        description: Load balancers as `name`, `address` and `fqdn`.
      drill_mailservers:
        type: list
        elements: dict
        required: true
        description: Mail servers as `name`, `address` and `fqdn`.
      drill_databases:
        type: list
        elements: dict
        required: true
        description: Databases as `name`, `address` and `fqdn`.
      drill_hosts:
        type: list
        elements: str
        required: true
        description: All hosts of the inventory.
      drill_prober:
        type: str
        required: true
        description: Host that holds the loss ledger; it should be outside of the site.
      drill_service_vip:
        type: str
        required: true
        description: Address of the first service VIP, whose VRRP master is the load balancer to break.
      drill_own_addresses:
        type: dict
        default: {}
        description: >-
          For each load balancer at a hoster, the client addresses that fail with it: its public address, and the floating ones. Their gaps are
          not judged when it is broken.
      drill_power_commands:
        type: dict
        description: >-
          Shell commands on the control node for each host: `kill` (the machine dies, but its kernel closes open connections), `off` (the power is
          cut), `on`, `pause` and `unpause`.
      drill_line_commands:
        type: dict
        default: {}
        description: For `line-cut` of the site drill, the shell commands `cut` and `restore`, which run on the control node.
      drill_runs:
        type: int
        default: 1
        description: Number of runs under one ledger, each from full redundancy. The worst one counts.
      drill_settle:
        type: int
        default: 10
        description: Seconds of undisturbed mail before the fault, to measure the baseline.
      drill_hold:
        type: int
        default: 0
        description: >-
          Seconds that the fault lasts. 0 means a little more than the longest predicted time, and up to 30 s more for
          its alerts.
      drill_heal:
        type: int
        default: 0
        description: >-
          Seconds for which clients are watched after the repair, while addresses return to their nodes. 0 means 45, or 60 if a machine has to boot.
      drill_margin:
        type: int
        default: 60
        description: >-
          Seconds after the planned end of the fault, at which it repairs itself if the control node did not. Longer than the control node needs.
      drill_deadline:
        type: int
        default: 300
        description: >-
          Time limit in seconds until the cluster is fully redundant again. A node that boots and catches up needs
          minutes.
      drill_allowance:
        type: float
        default: 0
        description: Seconds on top of every budget, for a machine with other work. With it the result does not prove the budget.
      drill_ledger:
        type: dict
        default: {}
        description: >-
          Settings of the loss ledger (C(ledger/settings.py)) for this drill, instead of those of the site and the fault. Use a lower rate on a machine
          that is too slow for theirs.
      drill_ledger_refusals:
        type: list
        elements: str
        default: []
        description: Why the loss ledger cannot send to its accounts, one sentence for each reason. The drill does not begin if there is any.
      drill_directory_port:
        type: int
        default: 5432
        description: Port of PostgreSQL on all databases.
      drill_directory_password:
        type: str
        required: true
        no_log: true
        description: Password of the database role mail_writer, which commits an empty change twice a second.
      drill_directory_ca_file:
        type: path
        default: /etc/ha-mail/tls/ca.crt
        description: Certificate authority of the databases, a file on each of them.
      drill_evidence_dir:
        type: path
        required: true
        description: Directory on the control node for evidence and history.
      drill_runner_events:
        type: path
        description: File with more events for the timeline, as JSON lines with `time`, `kind` and `text`.
      drill_monitors:
        type: list
        elements: dict
        default: []
        description: Monitors as `name` and `address`. If empty, alerts and reported outages are not judged.
      drill_prometheus_port:
        type: int
        default: 9090
        description: Port of Prometheus on the monitors.
      drill_alert_thresholds:
        type: dict
        default: {}
        description: The monitors' thresholds, from the filter `mail.ha.alert_thresholds`. Required with monitors.
