# What the playbooks that a site runs regularly take with -e, in the format of a role's argument specs. AWX asks for it in its surveys (awx/).
# What is not given is up to the playbook, or to the inventory: a default stands here to be read.
argument_specs:
  accounts:
    short_description: Write the inventory's domains, accounts and aliases into the directory
    options:
      accounts_without:
        type: str
        description: Mailservers that are switched off, with commas between them, so that nobody is logged in there.
      reset_password:
        type: str
        description: Accounts that get a new generated password, with commas between them. Refused in AWX jobs.
      reason: &reason {type: str, description: "Why, for the audit trail of the archive."}
      person: &person {type: str, description: "Who, for the audit trail of the archive. By default the user."}
  check-certificates:
    short_description: Which certificates are served, and when do they end?
    options:
      check_certificates_format:
        type: str
        choices: [text, json]
        default: text
        description: How the report is printed.
  check-dns:
    short_description: Does DNS have the records that the site needs?
    options:
      check_dns_format:
        type: str
        choices: [text, json]
        default: text
        description: How the report is printed.
      check_dns_domain:
        type: str
        description: Only the records at and below this name.
  check-drift:
    short_description: Are nodes that should be alike really alike?
    options:
      check_drift_format:
        type: str
        choices: [text, json]
        default: text
        description: How the report is printed.
  check-health:
    short_description: Is the cluster at full strength, and which node could it do without now?
    options:
      check_health_format:
        type: str
        choices: [text, json]
        default: text
        description: How the verdict is printed.
      check_health_may_lose:
        type: str
        description: A node; the check then succeeds if the cluster could lose it now.
      check_health_json:
        type: path
        description: File on the control node for the verdict as JSON.
      check_health_prometheus:
        type: path
        description: File on the control node for metrics, which the node exporter's text file collector reads.
  check-redundancy:
    short_description: What would be lost with each host, rack and site?
    options:
      check_redundancy_format:
        type: str
        choices: [text, json]
        default: text
        description: How the report is printed.
      check_redundancy_picture:
        type: path
        description: File on the control node for a Mermaid diagram.
  check-service:
    short_description: Is mail accepted and delivered? Sends test mails and reads them
    options:
      check_service_from:
        type: str
        description: The host that sends and reads; by default the first mail server, and in the lab `outside`.
      check_service_mx:
        type: list
        elements: str
        description: >-
          Foreign mail servers whose greeting shows that outbound port 25 is open; by default one of Google and one of
          Microsoft. An empty list skips this test.
      check_service_accounts:
        type: list
        elements: str
        description: Sender and recipient, or one address for both; by default from mail_accounts.
  drill:
    short_description: Break one thing while mail is sent, watch, repair and judge
    options:
      drill_fault:
        type: str
        required: true
        choices:
          - clock-off
          - delivery-outage
          - disk-full
          - disk-hung
          - dovecot-frozen
          - dovecot-killed
          - etcd-member-killed
          - firewall-conntrackd-killed
          - firewall-cut
          - firewall-keepalived-killed
          - firewall-killed
          - firewall-paused
          - firewall-power-off
          - firewall-switchover
          - firewall-uplink-cut
          - haproxy-frozen
          - haproxy-killed
          - loadbalancer-cut
          - loadbalancer-killed
          - loadbalancer-power-off
          - mailserver-cut
          - mailserver-killed
          - mailserver-packet-loss
          - mailserver-paused
          - mailserver-power-off
          - postfix-frozen
          - postfix-killed
          - postgresql-leader-cut
          - postgresql-leader-killed
          - postgresql-switchover
          - postsrsd-frozen
          - postsrsd-killed
          - queue-journal-frozen
          - rspamd-frozen
          - rspamd-killed
          - store-brick-killed
          - store-not-writable
          - two-of-three-cut
          - unbound-frozen
          - unbound-killed
          - valkey-frozen
          - valkey-killed
        description: What to break.
      drill_target:
        type: str
        description: On which host; by default the one where it does most harm.
      drill_hold:
        type: int
        default: 0
        description: For how many seconds; 0 is a little more than the longest predicted time.
      ledger_from:
        type: str
        default: outside
        description: The host that sends the test mails.
  drill-site:
    short_description: Break the active one of two sites while mail is sent, restore the pair, and report RTO and RPO
    options:
      drill_fault:
        type: str
        choices: [planned-switch, site-powered-off, line-cut]
        description: What to break; by default planned-switch.
      drill_return:
        type: bool
        default: true
        description: Whether to switch back at the end.
      drill_line_commands:
        type: dict
        default: {}
        description: For line-cut, the shell commands C(cut) and C(restore), which run on the control node.
      drill_hold:
        type: int
        default: 0
        description: For line-cut, its seconds; 0 is 15 more than a takeover would take.
      drill_allowance:
        type: float
        default: 0
        description: For line-cut, seconds on top of every budget. With it the result does not prove the budget.
      drill_deadline:
        type: int
        default: 300
        description: Time limit in seconds of each wait for a site.
      ledger_from:
        type: str
        default: outside
        description: The host that sends the test mails, outside both sites.
  renew-certificates:
    short_description: Renew the internal certificates that are due
    options:
      accept_degraded:
        type: bool
        default: false
        description: Whether to renew although the cluster is degraded.
  roll-firewalls:
    short_description: Change the policy of the firewall pair while traffic flows
    options:
      roll_from:
        type: str
        description: >-
          The host that opens the test sessions, outside the firewalls; by default the host C(outside), if there is one, else the control node.
      roll_deadline:
        type: int
        default: 900
        description: Seconds after which a member undoes the change by itself if the run dies.
  show-dns:
    short_description: Which DNS records does the site need?
    options:
      show_dns_format:
        type: str
        choices: [zone, json]
        default: zone
        description: How the records are printed.
      show_dns_domain:
        type: str
        description: Only the records at and below this name.
      show_dns_file:
        type: path
        description: File on the control node for the records.
  show-queues:
    short_description: What waits in the queues, since when, and why?
    options:
      show_queues_destinations:
        type: int
        default: 10
        description: How many destinations of each node are shown, those with the most recipients first.
      show_queues_format:
        type: str
        choices: [text, json]
        default: text
        description: How the report is printed.
  site:
    short_description: Set up the cluster, or apply what has changed
    options: {}
  switchover-firewalls:
    short_description: Make the other firewall active and keep all connections
    options: {}
  manage_account:
    short_description: Show, lock or help an account
    options:
      operation:
        type: str
        required: true
        choices: [list, show, lock, unlock, reset-password, unblock, vacation, vacation-off, app-password, stop-filters,
                  close-sessions]
        description: What to do.
      address: {type: str, description: The account. Not for list and close-sessions.}
      domain: {type: str, description: For list. Only this domain.}
      usage: {type: bool, default: false, description: For list. With the space used.}
      new_password: {type: str, no_log: true, description: For reset-password.}
      client: {type: str, description: For unblock. Only from this IP address.}
      message: {type: str, description: For vacation. The reply.}
      subject: {type: str, description: For vacation. Its subject.}
      first_day: {type: str, description: For vacation. As YYYY-MM-DD.}
      last_day: {type: str, description: For vacation. As YYYY-MM-DD.}
      add: {type: str, description: For app-password. The name of a new one. Refused in AWX jobs.}
      password_file: {type: path, description: New file on the control node for a generated password.}
      revoke: {type: str, description: For app-password. The name of the one to revoke.}
      reason: *reason
      person: *person
      format: &format {type: str, choices: [text, json], default: text, description: How the result is printed.}
  manage_queue:
    short_description: List, hold, release, retry or delete waiting mail
    options:
      operation: {type: str, required: true, choices: [list, hold, release, retry, delete], description: What to do.}
      queue_ids: {type: str, description: "Queue ids, with commas between them."}
      address: {type: str, description: Only what this account or its filter has sent.}
      sender: {type: str, description: "The envelope sender, or its domain."}
      recipient: {type: str, description: "One of the recipients, or its domain."}
      all_messages: {type: bool, default: false, description: Change all messages.}
      limit: {type: int, default: 100, description: For list. How many are shown.}
      reason: *reason
      person: *person
      format: *format
  purge_message:
    short_description: Move a message from all mailboxes to their deleted mail
    options:
      message_id: {type: str, description: The whole Message-ID.}
      sender: {type: str, description: The address in the From header.}
      subject: {type: str, description: The whole subject.}
      since: {type: str, default: 14 days ago, description: "How far back, in UTC."}
      domain: {type: str, description: Only the mailboxes of this domain.}
      undo: {type: str, description: "Instead, move back what the purge with this id has moved."}
      reason: *reason
      person: *person
      format: *format
  trace-message:
    short_description: Where is a message, and why?
    options:
      sender:
        type: str
        description: The sender's address, or a part of it.
      recipient:
        type: str
        description: The recipient's address, or a part of it.
      subject:
        type: str
        description: The subject, or a part of it. Found only if Postfix logs subjects.
      message_id:
        type: str
        description: The Message-ID, or a part of it.
      since:
        type: str
        default: 2 days ago
        description: How far back, as journalctl takes it, in UTC.
      limit:
        type: int
        default: 20
        description: How many messages are shown, the latest first.
      trace_message_timeout:
        type: int
        default: 60
        description: For how many seconds a node searches.
      trace_message_format:
        type: str
        choices: [text, json]
        default: text
        description: How the report is printed.

  maintenance:
    short_description: Take a node out of service, or put it back
    options:
      node:
        type: str
        required: true
        description: The node.
      state:
        type: str
        required: true
        choices: [enter, exit]
        description: Whether it leaves or comes back.
      accept_outage:
        type: bool
        default: false
        description: With two sites, whether to go on although the service stops while a node is down.

  upgrade:
    short_description: Upgrade all nodes, one by one, while mail flows
    options:
      upgrade:
        type: str
        choices: [security, all]
        default: all
        description: Which packages.
      reboot:
        type: str
        choices: [auto, always, never]
        default: auto
        description: Whether nodes reboot.
      stop_after:
        type: int
        default: 0
        description: Nodes of each kind before it stops; 0 is all.
      only:
        type: str
        default: ''
        description: The only nodes to upgrade, with commas between them.
      window:
        type: str
        default: ''
        description: Times of the day, such as 22:00-05:00. No node begins that would not be ready by the end; the next run does the others.
      accept_outage:
        type: bool
        default: false
        description: With two sites, whether to go on although the service stops while a node is down.

  upgrade-firewalls:
    short_description: Upgrade the packages of a Debian firewall pair while traffic flows
    options:
      upgrade:
        type: str
        choices: [security, all]
        default: all
        description: Which packages.
      reboot:
        type: str
        choices: [auto, always, never]
        default: auto
        description: Whether the machines reboot.
      stop_after:
        type: int
        default: 0
        description: 1 for the standby only; 0 for both.

  rebuild-node:
    short_description: Turn a new, empty machine into the node that failed
    options:
      node:
        type: str
        required: true
        description: The node.
      host_key:
        type: str
        default: ''
        description: Fingerprint of the new machine's ssh host key, where another one is known for its address.
      accept_degraded:
        type: bool
        default: false
        description: Whether to go on although other nodes are not well.
      salvage:
        type: bool
        default: false
        description: Whether to take back a node that was given up as lost and has returned, with its mail.

  recover-quorum:
    short_description: Bring the service back after most database nodes are lost
    options:
      lost:
        type: str
        required: true
        description: All nodes that are permanently lost, with commas between them. With two sites, also the other site.
      confirm:
        type: str
        default: ''
        description: The same names once more, to accept the loss. Without it the run only shows what would be lost.

  add-node:
    short_description: Take new machines of the inventory into the cluster
    options: {}

  remove-node:
    short_description: Take nodes out of the cluster for good
    options:
      node:
        type: str
        required: true
        description: The nodes, with commas between them.
      accept_fewer:
        type: bool
        default: false
        description: Whether to go on although the site then cannot bear the loss of a node.
      accept_outage:
        type: bool
        default: false
        description: With two sites, whether to go on although the service stops while a node is down.

  promote-seat:
    short_description: Force a mailserver to serve seats that it refuses to serve
    options:
      seat:
        type: str
        required: true
        description: The seats, with commas between them.
      node:
        type: str
        required: true
        description: The mailserver that is to serve them.
      confirm:
        type: str
        default: ''
        description: The name of that mailserver once more, to accept the loss. Without it the run only shows what would be lost.

  add-site:
    short_description: Add the other site of mail_sites to this one, and fill it
    options: {}

  show-sites:
    short_description: Which site is active, and how far does the other one lag?
    options: {}

  switch-site:
    short_description: Make a site the active one
    options:
      to: {type: str, required: true, description: The site that is to serve.}
      confirm:
        type: str
        default: ''
        description: The name of the old site, if it is powered off and you accept the loss.
      force:
        type: bool
        default: false
        description: With confirm, also if the site is not the standby or stays closed after a boot.
      rejoin: {type: bool, default: true, description: Make the old site the standby after a planned switch.}
      accept_degraded:
        type: bool
        default: false
        description: Make a planned switch although the target is not healthy, or a cluster lock is held.

  rejoin-site:
    short_description: Make a site the standby of the active one
    options:
      site: {type: str, required: true, description: The site that is not active.}
      force: {type: bool, default: false, description: Go on without saving its directory.}

  remove-site:
    short_description: Give up the other site or the witness, also if they are dead
    options:
      site: {type: str, required: true, description: "The name of the other site, or the word witness."}
      confirm:
        type: str
        default: ''
        description: The name of the other site, to accept the loss. Without it, a run that can lose mail only shows what.

  backup:
    short_description: Make a backup of everything now
    options: {}

  show-backups:
    short_description: Which backups are there, and can they be restored?
    options:
      show_backups_format:
        type: str
        choices: [text, json, prometheus]
        default: text
        description: How the report is printed.

  migrate-store:
    short_description: Move the mailboxes from a shared store to the disks of two mailservers each
    options:
      accounts:
        type: str
        description: Addresses of accounts, with commas between them, to see how they do. All if there are none.
      at_once:
        type: int
        default: 50
        description: Accounts that wait together, for some ten seconds.
      back:
        type: bool
        default: false
        description: Whether they go back to the shared store.
  prove-restore:
    short_description: Prove that backups can be restored
    options: {}

  replay-journal:
    short_description: Deliver what a lost mailserver had accepted and not yet delivered
    options:
      node:
        type: str
        required: true
        description: The lost mailserver.
      gone:
        type: bool
        default: false
        description: Whether its disk will not come back. Then what may have been in mailboxes there alone is delivered too.
  restore:
    short_description: Give back what was lost
    options:
      what:
        type: str
        required: true
        choices: [mail, account, directory, learnt, seats, all]
        description: >-
          A user's messages, an account that is gone, all accounts, the spam filter's training, the seats that
          recover-quorum had to serve without their backup, or everything.
      address:
        type: str
        description: Whose mail, or which account.
      domain:
        type: str
        description: All accounts of this domain that are gone.
      at:
        type: str
        description: As it was then, in UTC, such as 2026-02-28T10:00. Without it the backups are searched.
      deleted_since:
        type: str
        description: Only messages that were deleted after this time, in UTC. Without it those of the last two weeks.
      to:
        type: str
        description: Another address for the account, if its own has a new owner.
      merge:
        type: bool
        description: Whether messages come back into the folders where they were, not into one of their own.
      folder:
        type: str
        description: Only this folder and those below it.
      sender:
        type: str
        description: Only messages from this address, or a part of it.
      recipient:
        type: str
        description: Only messages to this address, or a part of it.
      subject:
        type: str
        description: Only messages with this in their subject.
      since:
        type: str
        description: Only messages that arrived on this day or later, such as 2026-02-01.
      before:
        type: str
        description: Only messages that arrived before this day.
      reason: *reason
      person: *person
  acknowledge:
    short_description: Stop the escalation of open alerts for some time
    options:
      alert:
        type: str
        description: Name of the alert. By default all open pages.
      node:
        type: str
        description: Only alerts about this node.
      minutes:
        type: int
        default: 60
        description: Minutes until the acknowledgement expires, at most 10080. 0 withdraws it.
      comment:
        type: str
        description: A note for your colleagues.
  check-alerts:
    short_description: Send a test page through every receiver
    options:
      receiver:
        type: str
        description: Name of the only receiver to test. By default all.
      check_alerts_timeout:
        type: int
        default: 60
        description: Seconds to wait for the receivers.
  incident-report:
    short_description: Draft a postmortem with a timeline and the effect on users
    options:
      since:
        type: str
        required: true
        description: Start of the period, such as 2 hours ago or 2026-01-31 08:00, in UTC.
      until:
        type: str
        default: now
        description: End of the period, at most 31 days later.
  show-architecture:
    short_description: Write the site's diagram, addresses, failure domains, objectives and contacts as a printable page
    options: {}
  show-availability:
    short_description: How available was the service, and which outages were there?
    options:
      since:
        type: str
        description: Start of the period in UTC, such as 2026-03-01 or "7 days ago". By default 30 days before its end.
      until:
        type: str
        description: End of the period. By default the latest measurement.
      show_availability_format:
        type: str
        choices: [text, json]
        default: text
        description: How the report is printed.
      show_availability_html:
        type: str
        description: File on the control node to which the report is also written as one HTML page.
  check-archive:
    short_description: Is the archive complete and unchanged?
    options:
      head: {type: path, description: A signed head that was kept elsewhere.}
      repair: {type: bool, default: false, description: Replace damaged files from the other copy.}
      reindex: {type: bool, default: false, description: Rebuild the search index first.}
