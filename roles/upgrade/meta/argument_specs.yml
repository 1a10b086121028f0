argument_specs:
  main:
    short_description: Upgrade a running cluster, one node at a time
    description:
      - >-
        Runs on the control node. For each turn of the plan it takes the node out of service, upgrades it, puts it back,
        and waits until the cluster is fully redundant again. It stops at the first failure; that node stays out of
        service.
    author: [ha-mail]
    options:
      upgrade_turns:
        type: list
        elements: dict
        required: true
        description: The plan, from the filter mail.ha.upgrade_plan.
      upgrade_words:
        type: dict
        required: true
        description: Options of this run, passed as extra variables to the playbooks that upgrade each node.
      upgrade_lock:
        type: path
        default: ''
        description: Accepted for older inventories, and ignored. The lock is in the cluster; see mail_lock_seconds.
      upgrade_window:
        type: str
        default: ''
        description: >-
          Maintenance window such as 22:00-05:00, by the control node's clock. No node is started that would not finish
          within it; empty for any time.
  node:
    short_description: Upgrade one node that is out of service
    description:
      - Upgrades its packages, restarts outdated services, and reboots if necessary.
    author: [ha-mail]
    options:
      upgrade_security:
        type: bool
        required: true
        description: Whether only security updates are installed.
      upgrade_reboot:
        type: str
        choices: [auto, always, never]
        required: true
        description: Whether to reboot; auto does so for a new kernel, an outdated network service, or if a package asks.
      upgrade_reboot_timeout:
        type: int
        default: 900
        description: Seconds in which a machine has to be back after a reboot.
