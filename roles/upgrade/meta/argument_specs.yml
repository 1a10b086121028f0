argument_specs:
  main:
    short_description: Upgrade a running cluster, one node after the other
    description:
      - Runs on the control node. For each turn of the plan it takes the node out of service, upgrades it, puts it back, and waits until the cluster is at full
        strength again. It stops at the first thing that is not well; that node stays out of service.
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
        description: What this run was asked for, as extra variables by name; the nodes are upgraded by playbooks that take the same.
      upgrade_lock:
        type: path
        default: ''
        description: Accepted for older inventories, and ignored. The lock is in the cluster; see mail_lock_seconds.
      upgrade_window:
        type: str
        default: ''
        description: Times of the day such as 22:00-05:00, by the control node's clock. No node begins that would not be ready by the end; empty for any time.
  node:
    short_description: Upgrade one node that is out of service
    description:
      - Upgrades its packages, restarts what runs replaced files, and starts the machine anew where that is needed.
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
        description: Whether the machine is started anew; auto does it for a new kernel and where packages ask for it.
      upgrade_reboot_timeout:
        type: int
        default: 900
        description: Seconds in which a machine has to be back after a reboot.
