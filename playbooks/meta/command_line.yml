# What plugins/plugin_utils/_startup/command_line.py checks before the first play, in addition to argument_specs.yml.

# Options that are not in argument_specs.yml, where each entry also becomes an AWX job or a survey question.
options:
  archive-mailboxes: [address, reason, person, output]
  awx: [awx_project_url, awx_project_branch, awx_project_key_file, awx_image, awx_ssh_key_file, awx_vault_password_file,
        awx_organization, awx_job_state_dir, awx_site_jobs, awx_new_secrets, awx_state]
  check-archive: [person, output]
  collect-journals: [collect_since, collect_until, collect_to]
  drill-firewall: [drill_firewall_member, drill_firewall_step, drill_firewall_script, drill_firewall_bound,
                   drill_firewall_times]
  drill-site-part: [drill_part]
  erase-archive: [address, since, before, message_id, subject, words, unindexed, confirm, reason, person, output]
  expire-archive: [confirm, accept_clock, reason, person, output]
  export-archive: [address, since, before, message_id, subject, words, unindexed, to, format, reason, person, output]
  import-accounts: [file, domain, quota_unit, password_scheme, generate_passwords, reason, person]
  import-mail: [step, domain, address, passwords, workers, accept, output]
  lab-up: [lab_only]
  ledger-report: [ledger_name, ledger_from, ledger_events, ledger_patience, ledger_keep, ledger_judge]
  ledger-start: [ledger_name, ledger_from, ledger_accounts, ledger_settings, ledger_rehearse, ledger_overrides]
  ledger-stop: [ledger_name, ledger_from]
  legal-hold: [state, case, address, since, before, reason, person, output]
  new-site: [domain, machines, free, user, backup, encrypt, alerts, source, directory]
  rotate-secrets: [secrets, again, urgent, clients_trust_ca]
  search-archive: [address, since, before, message_id, subject, words, unindexed, limit, reason, person, output]
  show-audit-trail: [since, before, limit, person, output]
  show-firewall-policy: [show_firewall_format]
  show-objectives: [show_objectives_format, mail_objectives]
  site: [return_seats]
  sync-ldap: [confirm]
  test-again: [test_again_how, test_again_limit]
  test-cluster: [test_cluster_lose]
  test-service: [test_service_args]
  upgrade-node: [node, upgrade, reboot, configure, accept_outage]

# Those of the above that are true or false.
booleans: [accept_clock, accept_outage, again, awx_new_secrets, clients_trust_ca, configure, ledger_judge, ledger_keep,
           ledger_rehearse, return_seats, test_cluster_lose, unindexed, urgent]

# Options that narrow a run, so that ignoring one does more than was asked for. They must not be empty. A playbook that
# lacks one refuses it, and suggests its own from the same line.
selectors:
  hosts: [node, only, drill_target, check_health_may_lose, lab_only, test_again_limit]
  accounts: [address, accounts, recipient, sender]
  domains: [domain, check_dns_domain, show_dns_domain]
  sites: [site, to]
  start: [since, deleted_since]
  end: [before, until, at]
  text: [subject, words, message_id]
  action: [state, step, what]
  count: [limit, stop_after]
  other: [alert, case, folder, reboot, receiver, seat, secrets, unindexed, upgrade, window]

# Options that name hosts, where the playbook does not check the names itself.
host_options: [check_service_from, lab_only, test_again_limit]

# The hosts without which a playbook cannot do its job, beyond those that it passes to check-limit.yml. The inventory
# and --limit must have a host of each pattern in one_of, and every host of all_of. host_option names the option that
# replaces the host `outside`.
hosts:
  accounts: {one_of: [databases]}
  add-site: {all_of: "loadbalancers:mailservers:databases:monitors:backups"}
  awx: &local {one_of: [localhost]}
  backup: &backups {one_of: ["backups:!mailservers:!databases"]}
  check-release: {one_of: ["loadbalancers:mailservers:databases:monitors:backups:firewalls:witnesses:localhost"]}
  check-sites: *local
  collect-journals: {one_of: ["loadbalancers:mailservers:databases:firewalls"]}
  drill-firewall: {one_of: [localhost], host_option: drill_firewall_member}
  drill-site-part: {all_of: "mailservers:databases:monitors"}
  firewalls: &firewalls {all_of: firewalls}
  import-accounts: {one_of: [databases]}
  lab-down: *local
  lab-summary: *local
  lab-up: {one_of: ["localhost:outside"]}
  ledger-report: &ledger {host_option: ledger_from}
  ledger-start: *ledger
  ledger-stop: *ledger
  new-site: *local
  prove-restore: *backups
  remove-site: {all_of: "mailservers:databases"}
  renew-certificates: {one_of: ["loadbalancers:mailservers:databases:monitors:backups:witnesses"]}
  roll-firewalls: *firewalls
  show-architecture: {one_of: [mailservers]}
  show-backups: *backups
  show-firewall-policy: {one_of: ["loadbalancers[0]"]}
  show-objectives: {one_of: ["loadbalancers[0]"]}
  site: {one_of: ["loadbalancers:mailservers:databases:monitors:backups:witnesses:firewalls"]}
  switchover-firewalls: *firewalls
  sync-ldap: {one_of: [mailservers]}
  test-again: *local
  test-service: {one_of: [outside]}
  upgrade-firewalls: *firewalls
  witness: {one_of: [witnesses]}
