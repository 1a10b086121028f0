# The parts of the test suite. tests/README.md says how they are chosen; they run in this order.
# A part must pass without the parts above it, and restore its lab, unless `together` or `alters` says otherwise.
#
#   run       the command, for bash, from the root of the checkout
#   covers    what it tests: roles and areas by name, files by pattern. Documentation is never covered. The Python
#             files under tests/ that it runs or imports are added automatically.
#   reads     patterns of other files that it depends on, documentation included
#   lab       the lab that it needs, one of those below; one that is up is reused
#   core      it is one of the fixed set of `make test`
#   formerly  its name in earlier releases, which PART still takes
#   together  parts that it depends on, or that clean up after it: they always run with it, in this file's order
#   alters    leaves its lab changed; the lab is rebuilt before this part, or one above it, uses it again
#             (after a failure, before any part)
#   makes     builds its lab, from nothing or from what a bare part just left
#   bare      creates nodes itself, so labs are removed first
#   removes   removes its lab

# A lab with `snapshots` is saved after `make test-all` has built it, and later runs start from that (lab/snapshot).
labs:
  # The one of `make lab`, and the biggest.
  cluster: {environment: {LAB: test}, make: lab/make-lab, snapshots: true}
  archived: {environment: {LAB: archived-test, ARCHIVE: "1"}, make: lab/make-lab, snapshots: true}
  # The cluster without firewalls, where the mailservers share a store.
  shared: {environment: {LAB: shared-test, LAYOUT: shared}, make: lab/make-lab, snapshots: true}
  three: {environment: {LAB: three-test, LAYOUT: three}, make: lab/make-lab, snapshots: true}
  # Three machines with a new site's defaults.
  internet: {environment: {LAB: internet-test, LAYOUT: internet}, make: lab/make-lab, snapshots: true}
  # Three stock machines in different subnets.
  hoster: {environment: {LAB: hoster-test, LAYOUT: hoster}, make: lab/make-lab, snapshots: true}
  # Three machines and a backup host, and a second site of one machine.
  two-sites: {environment: {LAB: two-sites-test, LAYOUT: two-sites}, make: lab/make-lab, snapshots: true}
  # Its first site alone.
  one-site: {environment: {LAB: one-site-test, LAYOUT: two-sites, SITES: "1"}, make: lab/make-lab, snapshots: true}
  # The two sites without monitoring, which leaves CPU time for faults under load.
  site-faults:
    environment: {LAB: site-faults-test, LAYOUT: two-sites, MONITORING: "0", QUICK: "1"}
    make: lab/make-lab
    snapshots: true
  # Two sites with Internet mail, each of two mail servers and a third database.
  two-clusters: {environment: {LAB: two-clusters-test, LAYOUT: two-clusters}, make: lab/make-lab, snapshots: true}
  # Nodes as they were installed. A small lab runs beside another one; any other lab replaces it.
  untouched: {environment: {LAB: untouched-test}, make: lab/enter ansible-playbook playbooks/lab-up.yml, small: true}
  # A firewall pair with a host on each side.
  pair: {environment: {LAB: pair-test, LAYOUT: pair}, make: lab/enter molecule converge -s firewall_pair}

# Every tracked file is in one of these three lists or is covered by a part; tests/unit/test_suite.py checks that.
# Only parts that name these under `reads` depend on them.
documentation: ['*.md', 'docs/*.png', 'plugins/filter/*.yml', 'plugins/test/*.yml']
# Only the linters and the unit tests read these.
without_tests: [LICENSE, .config/ansible-lint.yml, '.config/requirements*.in', tools/pin-requirements, docs/generate.py,
                '.git*', .ci/*, Makefile, '.config/lint*', .config/mypy.ini, .config/ruff.toml, tests/parts.yml, 'tests/suite/*',
                tests/run-coverage, .config/coverage.ini,
                tests/run, tests/run-lint, 'tests/unit/*', 'tests/bench/*', 'tests/model/*', 'node/tests/*',
                node/pyproject.toml]
# Every part depends on these.
common: [ansible.cfg, requirements.txt, .config/requirements-newest.txt, .python-version, tools/run]

# What ends up on the nodes. A lab that is older than one of these is converged before it is used.
deployed: ['roles/*', 'playbooks/group_vars/*', playbooks/site.yml, 'inventories/lab/*', 'tests/layouts/*',
           'plugins/*.py', 'node/bin/*', 'node/ha_mail/*', playbooks/lab-up.yml, 'lab/internet/*.py', 'lab/tasks/*',
           'lab/templates/*']

# A role is an area by its name: roles/NAME, molecule/NAME, and its wiring. Here stands what else belongs to it, and areas that are no roles.
areas:
  # What the inputs of all roles are derived from.
  wiring: [playbooks/group_vars/all/localhost.yml, playbooks/group_vars/all/services.yml,
           playbooks/group_vars/all/settable.yml, playbooks/group_vars/all/wiring/cluster.yml,
           playbooks/group_vars/all/wiring/state.yml, 'playbooks/host_vars/*', 'plugins/*/topology.py',
           'plugins/*/objectives*', 'plugins/*/client_services.py', 'plugins/*/small_site.py', 'plugins/*/sizing.py',
           'plugins/*/addresses.py', 'plugins/*/asking.py', 'plugins/*/connection.py', 'plugins/*/origin.py',
           'plugins/*/overrides.py', 'plugins/*/plain.py', 'plugins/*/wiring.py', 'plugins/*/host_order.py',
           'plugins/*/__init__.py']
  collection: ['collections/*', galaxy.yml, 'meta/*', 'plugins/doc_fragments/*']
  # What check mode can get wrong. Templates and programs are tried by the core, which runs the same tasks without it.
  tasks: ['roles/*/tasks/*', 'roles/*/handlers/*', 'roles/*/vars/*', 'roles/*/defaults/*', 'roles/*/meta/*']
  firewall_pair: ['node/bin/ha-mail-firewall*',
                  'plugins/*/firewall*', 'plugins/*/_firewall/*',
                  'plugins/*/netmiko.py', 'playbooks/*firewall*', 'tests/layouts/pair/*', 'tests/firewall/*',
                  'tests/e2e/*firewall*', 'plugins/*/smtp_session_info.py']
  directory: ['plugins/*/mail_account.py', 'plugins/*/mail_alias.py', 'plugins/*/mail_domain.py', 'plugins/*/mail_directory*',
              'plugins/*/directory*', 'plugins/*/schema.py', 'plugins/*/passwords.py', 'plugins/*/dovecot_password*', playbooks/accounts.yml,
              'plugins/*/probe_accounts.py', 'plugins/*/spelling.py', 'plugins/*/imported_fields.py',
              'plugins/*/import_batches.py', 'plugins/*/_directory/identity.py', 'plugins/*/_directory/reload.py']
  replicator: ['node/ha_mail/store/replicator/*', node/bin/replicator, node/bin/migrate-mailboxes, node/ha_mail/store/migration.py,
               'plugins/*/mail_copies.py', 'plugins/*/seat_pairs.py', 'tests/e2e/test_*_copies.py', 'plugins/*/*placement*',
               'plugins/*/seat_changes.py', playbooks/promote-seat.yml, 'roles/dovecot/templates/replicator.*',
               tests/e2e/test_copies_under_load.py]
  mail_store: ['node/bin/mail-store-*', 'node/ha_mail/store/[_dlpsu]*', node/ha_mail/store/reserve.py,
               node/ha_mail/tcp_table.py,
               'plugins/*/gluster*', 'plugins/*/mail_store*', 'tests/layouts/shared/*']
  drill: ['plugins/*/drill*', playbooks/drill.yml, playbooks/collect-journals.yml, tests/drills,
          'playbooks/drill?site*', 'playbooks/tasks/drill-site-*',
          'playbooks/tasks/run-*', 'plugins/*/*_playbook.py']
  cluster_gate: [playbooks/check-limit.yml, 'plugins/*/_health/model.py', 'plugins/*/gate.py',
                 'plugins/module_utils/_health/checks/*', 'plugins/*/cluster_*', 'plugins/*/node_report_info.py', 'plugins/*/registers.py',
                 playbooks/check-health.yml, 'plugins/*/commands_info.py', 'plugins/*/access_errors.py',
                 'plugins/*/*_checks.py', 'plugins/*/_health/report*.py',
                 'plugins/module_utils/_health/neighbours.py',
                 'plugins/module_utils/_health/dovecot.py', 'plugins/module_utils/_health/etcd.py',
                 'plugins/module_utils/_health/haproxy.py', 'plugins/module_utils/_health/patroni.py',
                 'plugins/module_utils/_health/postfix_queue.py', 'plugins/module_utils/_health/vrrp.py',
                 'plugins/module_utils/_health/maintenance.py', 'plugins/module_utils/_health/served_certificate.py']
  haproxy: ['plugins/*/haproxy.py', 'plugins/*/haproxy_limits.py', 'plugins/*/haproxy_info.py',
            'plugins/*/haproxy_server.py', playbooks/group_vars/all/wiring/web.yml]
  keepalived: [node/ha_mail/keepalived.py, node/ha_mail/netlink.py, node/ha_mail/tcp_table.py,
               'node/bin/vrrp-*', 'node/ha_mail/cluster/vrrp_*', 'plugins/*/vrrp*']
  overlay: [node/bin/overlay, node/ha_mail/cluster/overlay.py,
            'plugins/*/overlay.py', 'tests/layouts/hoster/*', tests/e2e/test_overlay.py]
  floating_address: [node/bin/floating-address, 'node/ha_mail/cluster/floating_address.py',
                     tests/e2e/hoster_api.py, tests/e2e/test_floating_address.py]
  etcd: ['plugins/*/etcd*']
  lost_quorum: ['playbooks/recover?quorum.yml', 'playbooks/_recover_*', playbooks/_rebuild_lost.yml,
                playbooks/tasks/readmit-node.yml, playbooks/tasks/recover-seats.yml, playbooks/tasks/return-seats.yml,
                playbooks/tasks/share-unrestored-seats.yml, 'playbooks/tasks/recover-site*',
                playbooks/tasks/read-lost-messages.yml,
                'plugins/*/quorum_plan.py', 'plugins/*/surviv*', 'plugins/*/mail_recovery.py', node/bin/lost-nodes,
                'node/ha_mail/*/lost_*', node/ha_mail/cluster/recoveries.py]
  postgresql: [node/ha_mail/etcd.py,
               'node/bin/patroni-*', 'node/ha_mail/cluster/patroni_*',
               'node/ha_mail/cluster/leader_fence/*', 'plugins/*/patroni*', 'plugins/*/differing_paths.*']
  dovecot: [node/ha_mail/doveadm.py,
            'node/bin/dovecot-*', node/bin/deleted-limit, node/bin/delivered-already, node/bin/end-sessions,
            node/bin/expired-mailboxes, node/bin/login-guard, node/bin/mailbox-repair, 'node/ha_mail/dovecot/*',
            node/bin/junk-learning, 'node/ha_mail/spam/junk_learning/*', node/bin/sieve-sendmail,
            'plugins/*/dovecot.py', 'plugins/*/dovecot_info.py']
  certificates: ['plugins/*/constrained_authority.py',
                 'plugins/*/certificate*', 'plugins/*/served_certificate.py', 'playbooks/renew?certificates.yml']
  maintenance_enter: &maintenance ['plugins/*/*maintenance.py', playbooks/group_vars/all/wiring/maintenance.yml,
                                   playbooks/tasks/check-site.yml]
  maintenance_exit: *maintenance
  upgrade: &child_playbooks ['playbooks/tasks/run-*', 'plugins/*/*_playbook.py', 'plugins/*/password_pipe.py']
  new_machine: *child_playbooks
  backup: ['plugins/*/probe_accounts.py', 'node/bin/backup*', 'node/ha_mail/backup/*', 'node/ha_mail/transfer/*',
           node/ha_mail/sites/status_client.py]
  archive: ['node/bin/archive*', 'node/ha_mail/archive/*', 'playbooks/*archive*', 'playbooks/legal?hold.yml',
            'playbooks/show?audit?trail.yml', 'plugins/*/archive.py', node/ha_mail/postfix/journal/archive_spool.py]
  importer: [node/bin/import-mail, 'node/ha_mail/importer/*', 'node/ha_mail/transfer/*',
             'playbooks/import*', 'plugins/*account_import*',
             'plugins/*/import_logins.py', 'plugins/*/moving_in.py']
  password_page: [node/bin/password-page, 'node/ha_mail/accounts/password_page/*', 'plugins/*/password_sources.py']
  help_desk: [node/bin/ha-mail, 'node/bin/help-desk-*', 'node/ha_mail/help_desk/*', 'playbooks/manage_*.yml',
              playbooks/purge_message.yml, playbooks/tasks/help-desk-command.yml, 'plugins/*/daily_work.py',
              'plugins/*/node_search.py']
  sharing: [roles/directory/files/migrations/015-daily-work.sql, 'plugins/*/sharing.py', 'plugins/*/app_passwords.py',
            node/bin/list-policy, node/ha_mail/postfix/list_policy.py, node/bin/quota-warning,
            'node/ha_mail/dovecot/quota_*.py', tests/e2e/desk_client.py]
  ldap: [node/bin/ldap-sync, 'node/ha_mail/accounts/ldap/*', 'playbooks/sync?ldap.yml', 'plugins/*/password_sources.py']
  base: [node/bin/check-clock, node/ha_mail/cluster/check_clock.py]
  acme: [node/bin/acme, 'node/ha_mail/internet/acme/*', 'plugins/*/public_keys.py', playbooks/tasks/trust-service.yml]
  clamav: [node/bin/check-clamav, node/ha_mail/spam/check_clamav.py]
  dns_check: [node/bin/check-dns, node/ha_mail/internet/check_dns.py,
              'plugins/*/_dns/*', 'plugins/*/dns_*', 'playbooks/*[-_]dns.yml',
              playbooks/group_vars/all/wiring/dns.yml]
  mta_sts: ['node/ha_mail/postfix/tls_policy/*', 'node/bin/*tls-policy']
  rspamd: [node/bin/check-rspamd, node/ha_mail/spam/check_rspamd.py,
           node/bin/sender-lookup, 'node/ha_mail/spam/senders/*']
  unbound: ['node/ha_mail/internet/unbound/*', 'node/bin/*unbound*']
  valkey: [node/bin/valkey-node, 'node/ha_mail/spam/valkey/*']
  site_agent: [node/ha_mail/site.py, node/ha_mail/etcd.py,
               node/bin/site, 'node/ha_mail/sites/*', 'playbooks/*[-_]site.yml', 'playbooks/*[-_]sites.yml',
               playbooks/tasks/find-site-agent.yml, playbooks/group_vars/all/wiring/sites.yml, 'plugins/*/second_site.py',
               playbooks/_check_lock.yml, playbooks/tasks/check-switch-target.yml,
               playbooks/tasks/try-client-addresses.yml, playbooks/templates/remove-site.txt.j2]
  witness: ['plugins/*/witness*', playbooks/witness.yml, 'playbooks/tasks/*witness.yml']
  node_agent: [node/ha_mail/maintenance.py,
               node/bin/maintenance, 'node/ha_mail/cluster/agent.py']
  node_library: ['plugins/*node_programs*', node/ha_mail/moved.py]
  postfix: [node/ha_mail/socketmap.py,
            'node/bin/*postfix*', node/ha_mail/postfix/repeats.py, node/ha_mail/postfix/check.py,
            node/bin/lmtp-tunnel, node/ha_mail/postfix/lmtp_tunnel.py, node/ha_mail/postfix/queue_events.py,
            node/ha_mail/postfix/smtpd_restart.py, node/bin/check-outbound, node/ha_mail/postfix/outbound.py,
            node/ha_mail/postfix/reroute.py, node/ha_mail/postfix/spam_guard.py, node/ha_mail/postfix/undeliverable.py,
            node/ha_mail/postfix/queued_message.py, plugins/filter/postfix_tables.py, 'plugins/*/_relays/*',
            'plugins/*/block_lists.py']
  queue_journal: [node/bin/queue-journal, 'node/ha_mail/postfix/journal/*', 'plugins/*/probe_accounts.py',
                  node/ha_mail/postfix/queue_events.py]
  node_monitor: [node/bin/node-monitor, 'node/ha_mail/monitoring/health/*', 'node/ha_mail/monitoring/remedies/*',
                 'plugins/*/upgrade_restarts.py', 'plugins/*/node_upgrades.py']
  monitoring: [node/bin/cluster-verdict, 'node/ha_mail/monitoring/verdict/*', 'plugins/*/_monitoring/*', 'plugins/*/*alert*',
               playbooks/acknowledge.yml, playbooks/check-alerts.yml, playbooks/tasks/publish-metrics.yml,
               'plugins/*/runbooks_html.py']
  prober: [node/bin/prober, 'node/ha_mail/monitoring/prober/*', node/ha_mail/sites/status_client.py, 'playbooks/*availability*',
           playbooks/tasks/warn-of-error-budget.yml, 'plugins/*/probe_accounts.py', 'plugins/*/times.py']
  incidents: ['plugins/*incident*', 'playbooks/*incident*', 'plugins/*/times.py']
  game_day: ['lab/game_day/*', tests/torture/lab.py]
  extra_settings: ['plugins/*extra_settings*', 'node/bin/check-*-settings', 'node/ha_mail/*/check_settings.py']
  node_programs: ['node/bin/*', 'node/ha_mail/*', 'plugins/*node_programs*']
  # What a node records about the release and the configuration that it has.
  node_records: [playbooks/check-release.yml, 'plugins/*release.py', 'plugins/*/node_record.py',
                 'plugins/*/evaluated_variables.py',
                 'plugins/*configuration*.py', 'plugins/*/installed_secrets.py', 'plugins/*/secret_comparison.py',
                 'plugins/*/secret_verdict.py', plugins/filter/secrets_refusal.py]
  site: [playbooks/site.yml, 'playbooks/_site_*', 'playbooks/roles/*', playbooks/tasks/admit-node.yml,
         playbooks/tasks/plan-roles.yml, 'playbooks/tasks/*-conversion.yml', playbooks/tasks/check-vrrp-peers.yml,
         playbooks/tasks/read-site-mode.yml, playbooks/tasks/check-node-health.yml]
  rollout: ['playbooks/roles/rollout/*', 'plugins/*rollout.py', 'plugins/*/mail_path*', 'plugins/*/_deploy/previous.py',
            playbooks/group_vars/all/wiring/rollout.yml]
  rotation: ['playbooks/rotate?secrets.yml', playbooks/_rotation_steps.yml, playbooks/tasks/rotation-round.yml,
             playbooks/group_vars/all/wiring/rotation.yml, 'plugins/*/secret_rotation.py', 'plugins/*/secrets_table.py',
             'plugins/*/dns_keys_info.py', 'plugins/*/key_records.py']
  lock: ['playbooks/tasks/*lock.yml', 'plugins/*/cluster_lock.py', 'plugins/*/lock_verdict.py', 'plugins/*/lease.py',
         'plugins/*/process.py']
  package: [tools/dist, tools/allow-list, 'plugins/*new_site*', 'playbooks/new?site.yml', tests/e2e/release_source.py,
            'playbooks/*_node.yml', 'playbooks/check_*', 'playbooks/ledger_*', 'playbooks/show_*',
            playbooks/collect_journals.yml, playbooks/replay_journal.yml, playbooks/migrate_store.yml,
            playbooks/promote_seat.yml, playbooks/prove_restore.yml, playbooks/trace_message.yml]
  # Decides for every role whether its daemon needs a restart.
  restarts: ['plugins/*/unit.py', 'plugins/*/unit_outdated_info.py', 'plugins/*deploy*']
  drift: ['plugins/*/drift*', 'plugins/*/twin_state*', playbooks/check-drift.yml]
  ledger: ['ledger/*', 'playbooks/ledger-*', playbooks/group_vars/all/ledger.yml, 'plugins/*/ledger*']
  validate_inventory: ['plugins/inventory/*', 'plugins/*/_startup/*',
                       'plugins/*/_inventory/*', 'playbooks/*_plugins/*', 'tools/new*', 'plugins/*/check_inventory.py',
                       playbooks/check-inventory.yml, 'playbooks/meta/*']
  reports: ['playbooks/show-*', playbooks/check-redundancy.yml, 'plugins/*/redundancy*', 'plugins/*/show.py',
            playbooks/templates/architecture.html.j2,
            'plugins/callback/*', 'plugins/*/backup_promises.py']
  awx: ['awx/*', playbooks/awx.yml, 'playbooks/meta/*', 'plugins/*/awx_jobs.*']
  lab: ['lab/*', 'playbooks/lab-*', tests/interrupted, 'molecule/default/*']
  service: [playbooks/check-service.yml, playbooks/check-certificates.yml, playbooks/test-service.yml, playbooks/test-cluster.yml, 'tests/e2e/outside/*',
            'molecule/cluster/*', 'plugins/*/mail_clients.py', 'plugins/*/mail_round_trip.py',
            'plugins/*/probe.py', 'playbooks/tasks/show-*', 'playbooks/templates/*']

parts:
  # ---- without a lab ----
  # With the oldest ansible-core, whose package `ansible` has the collection awx.awx.
  lint:
    run: NEWEST_ANSIBLE=0 lab/enter tests/run-lint
    covers: [tests/run-lint, tests/support/forked_lint.py]
    reads: ['*']
    core: true
  # ansible-test 2.22 would fetch a package from GitHub.
  sanity:
    run: NEWEST_ANSIBLE=0 lab/enter tests/run-sanity
    covers: [collection, tests/run-sanity]
    reads: ['plugins/*']
  playbooks:
    run: >-
      tools/run tests/run-unit tests/playbooks
      --ignore=tests/playbooks/test_{cluster_gate,cluster_lock,drill_refusals,compatibility,awx_run}.py
    covers: [roles, 'playbooks/*', tests/run-unit,
             validate_inventory, cluster_gate, drill, firewall_pair, mail_store, awx, reports, 'tests/playbooks/*', 'inventories/*',
             incidents, witness, wiring, collection, pytest.ini, tests/support/fork_server.py,
             upgrade, certificates, node_records, package, 'plugins/lookup/*', 'plugins/*/secret_files.py',
             'playbooks/templates/*', 'playbooks/tasks/show-ne*', 'plugins/filter/probe.py', playbooks/check-service.yml]
    reads: [docs/first-site.md, 'tests/layouts/*']
  compatibility:
    run: tools/run tests/run-unit tests/playbooks/test_compatibility.py
    covers: [tests/playbooks/interface.py, tests/playbooks/python_interface.py,
             plugins/__init__.py, 'plugins/*/_compat/*']
    reads: [meta/runtime.yml, 'roles/*.yml', 'roles/*.j2', 'playbooks/*', 'plugins/*.py', Makefile]
  oldest-playbooks:
    formerly: newest-playbooks
    run: >-
      NEWEST_ANSIBLE=0 tools/run tests/run-unit tests/unit/test_{pins,ansible_internals}.py tests/awx
      tests/playbooks/test_{ansible_facts,awx_run,compiled_templates,preflight,preload,run_playbook,screen,secrets}.py
      tests/playbooks/test_cluster_lock.py
    reads: [tests/unit/test_pins.py, tests/unit/test_ansible_internals.py, 'tests/playbooks/*', 'tests/support/*.py']
    covers: [awx, 'tests/awx/*', 'plugins/*/_startup/*']
  firewalls-simulated:
    run: tools/run pytest -q -n 3 --dist worksteal tests/firewall
    covers: [firewall_pair]
    reads: [roles/firewall_pair/README.md]

  unit:
    run: lab/enter tests/run-unit tests/unit
    covers: [tests/run-unit, tools/environment, pytest.ini]
    reads: ['*']
    core: true
  # Node programs run on Debian's Python only.
  unit-node:
    run: NEWEST_ANSIBLE=0 lab/enter tests/run-unit node/tests
    covers: [tests/run-unit]
    reads: ['*']
    core: true
  unit-with-daemons:
    run: lab/enter tests/run-with-daemons
    covers: [tests/support/account_import.py,
             importer, backup, directory, archive, tests/run-with-daemons]
    reads: ['node/tests/*']
  filter-with-daemons:
    run: lab/enter tests/run-with-daemons --filter
    covers: [extra_settings, rspamd, dovecot, tests/run-with-daemons, 'tests/filter/*']
    reads: ['roles/directory/files/migrations/*', docs/extra-settings.md]
  ldap-with-daemons:
    run: lab/enter tests/run-with-daemons --ldap
    covers: [ldap, directory, tests/run-with-daemons, 'tests/ldap/*']
  postfix-with-relays:
    run: lab/enter tests/run-with-postfix
    covers: [postfix, tests/run-with-postfix, 'tests/postfix/*', tests/support/postfix_node.py, lab/internet/relays.py]
  # These wait for seconds, and have bounds.
  gate-and-drill-refusals:
    formerly: playbooks-in-time
    run: tools/run tests/run-unit tests/playbooks/test_cluster_gate.py tests/playbooks/test_drill_refusals.py
    covers: [wiring, tests/run-unit, tests/support/fork_server.py,
             cluster_gate, drill]
  lock-simulated:
    run: tools/run tests/run-unit tests/playbooks/test_cluster_lock.py
    covers: [lock]
  # Alert rules, receivers and the status page, with real daemons on the loopback interface.
  monitoring-local:
    run: lab/enter tests/run-monitoring
    covers: [wiring, node_monitor, drill, playbooks/maintenance.yml, 'playbooks/*-node.yml',
             tests/support/fork_server.py, monitoring, tests/run-monitoring, 'tests/monitoring/*']
    reads: [docs/runbooks.md]

  # ---- three machines with a new site's defaults ----
  new-site-build:
    run: lab/make-lab
    covers: &new_site [roles, node_programs, wiring, collection, site, 'inventories/lab/*', 'tests/layouts/internet/*',
                       'tests/layouts/three/group_vars/*']
    core: true
    lab: internet
    makes: true
  new-site-mail:
    run: lab/enter ansible-playbook playbooks/test-service.yml
    covers: [service, haproxy, postfix, dovecot, directory, mail_store, certificates]
    core: true
    lab: internet
  new-site-idempotence:
    run: lab/enter ansible-playbook playbooks/test-again.yml -e test_again_how=run
    covers: *new_site
    core: true
    lab: internet
  new-site-failover:
    run: lab/enter pytest -q -s tests/e2e/test_node_loss.py -k mail1
    covers: *new_site
    core: true
    lab: internet
  new-site-torture:
    run: lab/enter python -m tests.torture --seed 1 --minutes 1
    covers: [replicator, queue_journal, dovecot, mail_store, 'tests/torture/*']
    core: true
    lab: internet

  # ---- the same three machines: what needs no firewall, backup host or separate load balancer ----
  trace:
    run: lab/enter pytest -q tests/e2e/test_trace_message.py
    covers: [playbooks/trace-message.yml, playbooks/show-queues.yml, 'plugins/*/mail_log*', 'plugins/*/mail_search.py',
             'plugins/*/mail_journal.py', 'plugins/*/mail_story*', 'plugins/*/mail_trace*',
             'plugins/*/given_text.py', 'plugins/*/postfix_queue*', 'plugins/*/queues_text.py']
    lab: internet
  failed-lookups: {run: lab/enter pytest -q tests/e2e/test_failed_lookups.py, covers: [postfix], lab: internet}
  torture-internet:
    run: >-
      lab/enter python -m tests.torture --seed 3 --minutes 1
      --faults "$(echo {rspamd,senders,valkey,unbound,postsrsd}-{killed,frozen})"
    covers: [rspamd, valkey, unbound, postsrsd]
    lab: internet
  torture-lmtp:
    run: lab/enter python -m tests.torture --seed 7 --minutes 0 --faults "lmtp-killed lmtp-frozen"
    covers: [postfix]
    lab: internet
  torture-leader:
    run: lab/enter python -m tests.torture --seed 4 --minutes 1 --faults "leader-isolated leader-patroni-frozen"
    covers: [postgresql]
    lab: internet
  leader-fence:
    run: lab/enter pytest -q -s tests/e2e/test_leader_fence.py
    covers: [postgresql]
    lab: internet
  boot-without-quorum:
    run: lab/enter pytest -q -s tests/e2e/test_boot_without_quorum.py
    covers: [postgresql, etcd]
    lab: internet
  drill-killed:
    run: lab/enter pytest -q tests/e2e/test_drill_killed.py
    covers: [drill]
    lab: internet
  # An IMAP client stays open during each change of an account.
  account-changes:
    run: lab/enter pytest -q -s tests/e2e/test_account_changes.py
    covers: [directory, 'plugins/*/mail_pause.py', 'plugins/*/pausing.py', 'plugins/filter/password*']
    lab: internet
  password-reset:
    run: lab/enter pytest -q tests/e2e/test_password_reset.py
    covers: [directory, tests/e2e/held_sessions.py, 'plugins/*/*revocations.py',
             'plugins/*/*password_files.py', playbooks/tasks/finish-revocations.yml, 'node/ha_mail/dovecot/sessions/*']
    lab: internet
  role-help_desk: {run: lab/enter molecule test --destroy=never -s help_desk, covers: [help_desk], lab: internet}
  help-desk:
    run: lab/enter pytest -q tests/e2e/test_help_desk.py
    covers: [help_desk, sharing, 'node/ha_mail/dovecot/login_guard/*', 'node/ha_mail/dovecot/sessions/*']
    reads: [docs/help-desk.md]
    lab: internet
  help-desk-site:
    run: lab/enter pytest -q tests/e2e/test_help_desk_site.py
    covers: [tests/e2e/desk_client.py]
    reads: [docs/help-desk.md]
    lab: internet
  shared-mailboxes:
    run: lab/enter pytest -q tests/e2e/test_shared_mailboxes.py
    covers: [sharing, dovecot]
    reads: [docs/help-desk.md]
    lab: internet
  torture-help-desk:
    run: lab/enter python -m tests.torture --seed 3 --minutes 0 --faults "account-locked account-renamed dovecot-killed"
    covers: [sharing, help_desk]
    lab: internet
  webmail:
    run: >-
      (command -v chromium || apt-get -qq install -y --no-install-recommends chromium fonts-dejavu-core) &&
      lab/enter pytest -qs tests/e2e/test_webmail.py
    covers: [webmail, password_page, tests/e2e/desk_client.py]
    reads: [docs/help-desk.md]
    lab: internet
  role-webmail: {run: lab/enter molecule test --destroy=never -s webmail, covers: [webmail], alters: true, lab: internet}
  store-cases:
    run: lab/enter pytest -q -s tests/e2e/test_store_cases.py
    covers: [replicator, tests/e2e/outside/mail_user.py]
    lab: internet
  mail-disk-limits:
    run: lab/enter pytest -q -s tests/e2e/test_mail_disk_limits.py
    covers: [dovecot, mail_store]
    lab: internet
  # Each of these two ends with a new machine in the place of one that burnt.
  replicas-under-load:
    formerly: copies-under-load
    run: lab/enter pytest -q -s tests/e2e/test_copies_under_load.py
    covers: [replicator, queue_journal]
    alters: true
    lab: internet
  replicas:
    formerly: second-copies
    run: lab/enter pytest -q -s tests/e2e/test_second_copies.py
    covers: [replicator]
    alters: true
    lab: internet
  fourth-mailserver:
    run: lab/enter pytest -q -s tests/e2e/test_nodes_come_and_go.py -k fourth
    covers: [new_machine, playbooks/add-node.yml, playbooks/remove-node.yml, 'roles/*/tasks/leave.yml', 'tests/layouts/internet/*']
    reads: ['tests/layouts/three/group_vars/*', 'tests/layouts/shared/files/*']
    alters: true
    lab: internet
  # Stops and starts all nodes.
  real-kernel:
    run: >-
      (command -v qemu-system-x86_64 || apt-get -qq install -y --no-install-recommends qemu-system-x86) &&
      lab/enter pytest -q -s tests/e2e/test_real_kernel.py
    covers: [base, unbound, postsrsd, 'roles/*/templates/*.service.j2', 'roles/*/templates/unit.conf.j2',
             'roles/*/files/*.service', 'roles/*/files/*.socket', tests/e2e/real_kernel_guest.py]
    alters: true
    lab: internet

  # ---- the default lab, from bare nodes to a delivered message ----
  # What check mode says of nodes on which nothing was ever done, one of each kind; of firewalls it is asked in the lab of the pair.
  check-mode:
    run: >-
      lab/enter lab/build-image &&
      lab/enter ansible-playbook playbooks/lab-up.yml -e lab_only=lb1,mail1,ops1 &&
      lab/enter ansible-playbook --check --diff --skip-tags firewall_pair --limit localhost,lb1,mail1,ops1 playbooks/site.yml
    covers: [tasks, site]
    reads: ['playbooks/group_vars/all/wiring/*']
    lab: untouched
    bare: true
  # `make lab` is killed in each of its stages; the part `lab-build` then has to finish the build.
  lab-interrupted:
    formerly: interrupted
    run: tests/interrupted make-lab 2 5 9 14 40 75
    covers: [lab]
    together: [lab-build]
    lab: cluster
    bare: true
  lab-build:
    formerly: lab
    run: lab/make-lab
    covers: [roles, node_programs, wiring, lab, directory, service, site, 'inventories/lab/*']
    lab: cluster
    makes: true
  idempotence:
    formerly: again
    run: lab/enter ansible-playbook playbooks/test-again.yml -e test_again_how=run
    covers: [roles, restarts, directory, site, playbooks/test-again.yml, 'inventories/lab/*',
             node_programs, node_records, wiring, 'plugins/*/*_playbook.py']
    lab: cluster
  deploy:
    run: lab/enter pytest -q tests/e2e/test_deploy.py
    covers: [restarts]
    lab: cluster
  repair:
    run: lab/enter pytest -qs tests/e2e/test_repair.py
    covers: [tasks, restarts, node_records, site, tests/e2e/node_state.py]
    lab: cluster
  roles-alone:
    run: lab/enter pytest -v tests/e2e/test_roles_alone.py
    covers: [tasks]
    lab: cluster
  idempotence-check-mode:
    formerly: again-check-mode
    run: lab/enter ansible-playbook playbooks/test-again.yml -e test_again_how=check -e test_again_limit=lb1,mail1,ops1,fw1,fw2
    covers: [tasks, directory, site, playbooks/test-again.yml]
    reads: ['playbooks/group_vars/all/wiring/*']
    lab: cluster

  # ---- what each role promises, on the nodes that all share ----
  role-validate_inventory: {run: lab/enter molecule verify -s validate_inventory, covers: [validate_inventory], lab: cluster}
  role-base: {run: lab/enter molecule verify -s base, covers: [base, .config/molecule/config.yml], lab: cluster}
  role-resolver: {run: lab/enter molecule verify -s resolver, covers: [resolver], lab: cluster}
  role-certificates: {run: lab/enter molecule verify -s certificates, covers: [certificates], lab: cluster}
  role-host_firewall: {run: lab/enter molecule verify -s host_firewall, covers: [host_firewall], lab: cluster}
  role-etcd: {run: lab/enter molecule verify -s etcd, covers: [etcd], lab: cluster}
  role-postgresql: {run: lab/enter molecule verify -s postgresql, covers: [postgresql], lab: cluster}
  role-directory: {run: lab/enter molecule verify -s directory, covers: [directory], lab: cluster}
  role-node_library: {run: lab/enter molecule verify -s node_library, covers: [node_library, node_programs], lab: cluster}
  role-node_agent: {run: lab/enter molecule verify -s node_agent, covers: [node_agent], lab: cluster}
  role-cluster_gate: {run: lab/enter molecule test --destroy=never -s cluster_gate, covers: [cluster_gate], lab: cluster}
  # Templates are judged by the products' own checkers, which these nodes have.
  render-loadbalancer:
    run: RENDER_NODE=$LAB-lb1 lab/enter pytest -q -n 2 tests/render/test_{haproxy,haproxy_web,keepalived}.py
    covers: [haproxy, keepalived, 'tests/render/*']
    lab: cluster
  render-mailserver:
    run: RENDER_NODE=$LAB-mail1 lab/enter pytest -q -n 4 tests/render/test_{postfix,host_firewall,firewall_nftables}.py
    covers: [postfix, host_firewall, firewall_pair, 'tests/render/*']
    lab: cluster
  health-gate:
    formerly: gate
    run: lab/enter pytest -q tests/e2e/test_gate.py
    covers: [cluster_gate]
    lab: cluster

  # ---- the service as a whole, what roles promise of it, and what becomes of it when something breaks ----
  service:
    run: lab/enter ansible-playbook playbooks/test-cluster.yml -e test_cluster_lose=false
    covers: [service, cluster_gate, haproxy, postfix, dovecot, directory, mail_store, certificates]
    lab: cluster
  failover-mail1:
    formerly: lose-mailserver
    run: lab/enter pytest -q -s tests/e2e/test_node_loss.py -k mail1
    covers: [roles, node_programs]
    lab: cluster
  failover-mail2-mail3:
    formerly: lose-other-mailservers
    run: lab/enter pytest -q -s tests/e2e/test_node_loss.py -k 'mail2 or mail3'
    covers: [keepalived, node_agent, etcd, postgresql, mail_store]
    lab: cluster
  failover-loadbalancers:
    formerly: lose-loadbalancers
    run: lab/enter pytest -q -s tests/e2e/test_node_loss.py -k 'lb1 or lb2'
    covers: [haproxy, keepalived]
    lab: cluster
  hold-down:
    run: lab/enter pytest -q tests/e2e/test_hold_down.py
    covers: [keepalived, replicator, tests/torture/staller.py]
    lab: cluster
  role-replicator:
    run: lab/enter molecule verify -s replicator
    covers: [replicator, 'node/ha_mail/dovecot/canary*', 'roles/dovecot/*/*canary*']
    lab: cluster
  role-dovecot: {run: lab/enter molecule verify -s dovecot, covers: [dovecot], lab: cluster}
  role-postfix: {run: lab/enter molecule verify -s postfix, covers: [postfix], lab: cluster}
  role-queue_journal: {run: lab/enter molecule verify -s queue_journal, covers: [queue_journal], lab: cluster}
  replay-journal:
    run: lab/enter pytest -q -s tests/e2e/test_replay_journal.py
    covers: [queue_journal, playbooks/replay-journal.yml]
    lab: cluster
  role-rspamd: {run: lab/enter molecule verify -s rspamd, covers: [rspamd], lab: cluster}
  role-valkey: {run: lab/enter molecule verify -s valkey, covers: [valkey], lab: cluster}
  role-unbound: {run: lab/enter molecule verify -s unbound, covers: [unbound], lab: cluster}
  role-mta_sts: {run: lab/enter molecule verify -s mta_sts, covers: [mta_sts], lab: cluster}
  role-postsrsd: {run: lab/enter molecule verify -s postsrsd, covers: [postsrsd], lab: cluster}
  role-clamav: {run: lab/enter molecule verify -s clamav, covers: [clamav], lab: cluster}
  role-acme: {run: lab/enter molecule verify -s acme, covers: [acme], lab: cluster}
  role-dns_check: {run: lab/enter molecule verify -s dns_check, covers: [dns_check], lab: cluster}
  lab-internet:
    run: lab/enter pytest -q -s tests/e2e/test_lab_internet.py
    covers: ['lab/internet/*']
    lab: cluster
  forwards:
    run: lab/enter pytest -q -s tests/e2e/test_forwards.py
    covers: [postsrsd, postfix, queue_journal, rspamd, 'plugins/*/mail_log*']
    lab: cluster
  relays:
    run: lab/enter pytest -q -s tests/e2e/test_relays.py
    covers: [postfix, playbooks/check-service.yml, lab/internet/relays.py, tests/support/lab/relays.py]
    lab: cluster
  torture-relays:
    run: >-
      lab/enter python -m tests.torture --seed 11 --minutes 0
      --faults "relay-killed all-relays-killed guard-killed guard-frozen"
    covers: [postfix, tests/torture/relays.py]
    lab: cluster
  duplicates:
    run: lab/enter pytest -q tests/e2e/test_duplicates.py
    covers: [dovecot, postfix, node/ha_mail/delivery.py, node/ha_mail/duplicates.py]
    lab: cluster
  junk:
    run: lab/enter pytest -q -s tests/e2e/test_junk.py
    covers: [dovecot, rspamd]
    lab: cluster
  check-dns:
    run: lab/enter pytest -q -s tests/e2e/test_check_dns.py
    covers: [dns_check]
    lab: cluster
  outbound-tls:
    run: lab/enter pytest -q -s tests/e2e/test_outbound_tls.py
    covers: [unbound, mta_sts]
    lab: cluster
  filter:
    run: lab/enter pytest -q -s tests/e2e/test_filter.py
    covers: [rspamd, clamav]
    lab: cluster
  valkey-faults:
    run: lab/enter pytest -q -s tests/e2e/test_valkey.py
    covers: [valkey]
    lab: cluster
  acme-renewal:
    run: lab/enter pytest -q -s tests/e2e/test_acme.py
    covers: [acme, certificates, tests/e2e/renewal_client.py]
    lab: cluster
  extra-settings:
    run: lab/enter pytest -q tests/e2e/test_extra_settings.py
    covers: [extra_settings]
    lab: cluster
  rollout:
    run: lab/enter pytest -q -s tests/e2e/test_rollout.py -k 'not upgrade'
    covers: [rollout]
    lab: internet
  rollout-in-upgrade:
    run: lab/enter pytest -q -s tests/e2e/test_rollout.py -k upgrade
    covers: [rollout, playbooks/upgrade-node.yml]
    lab: internet
  least-privilege:
    run: lab/enter pytest -q tests/e2e/test_least_privilege.py
    covers: [certificates, node/ha_mail/tls.py]
    lab: internet
  rotation:
    run: lab/enter pytest -q -s tests/e2e/test_rotate_secrets.py -k 'not backup and not passive'
    covers: [rotation]
    lab: internet
  service-key:
    run: lab/enter pytest -q -s tests/e2e/test_service_key.py
    covers: [acme, certificates]
    lab: cluster
  internet-drills:
    run: lab/enter pytest -q -s tests/e2e/test_internet_drills.py -k killed
    covers: [rspamd, valkey, unbound, postsrsd]
    lab: cluster
  internet-drills-frozen:
    run: lab/enter pytest -q -s tests/e2e/test_internet_drills.py -k frozen
    covers: [rspamd, valkey, unbound, postsrsd]
    lab: cluster
  internet-switch:
    run: lab/enter pytest -q -s tests/e2e/test_internet_switch.py
    covers: [site]
    lab: cluster
  role-haproxy: {run: lab/enter molecule verify -s haproxy, covers: [haproxy], lab: cluster}
  role-keepalived: {run: lab/enter molecule verify -s keepalived, covers: [keepalived], lab: cluster}
  ledger: {run: lab/enter pytest -q tests/e2e/test_ledger.py, covers: [ledger], lab: cluster}
  # Drills under the loss ledger, as a user runs them.
  drill-haproxy:
    run: FAULTS=haproxy-frozen lab/enter tests/drills
    covers: [haproxy, keepalived, drill, ledger]
    lab: cluster
  # The same fault twice under one ledger, and what a drill leaves behind.
  role-drill: {run: lab/enter molecule test --destroy=never -s drill, covers: [drill, ledger], lab: cluster}
  drill-firewall: {run: FAULTS=firewall-killed lab/enter tests/drills, covers: [firewall_pair, drill, ledger], lab: cluster}
  drill-dovecot: {run: FAULTS=dovecot-frozen lab/enter tests/drills, covers: [dovecot, mail_store, drill, ledger], lab: cluster}
  drill-postgresql:
    run: FAULTS=postgresql-leader-killed lab/enter tests/drills
    covers: [postgresql, etcd, directory, drill, ledger]
    lab: cluster
  drill-disk: {run: FAULTS=disk-hung lab/enter tests/drills, covers: [mail_store, drill, ledger], lab: cluster}
  role-node_monitor: {run: lab/enter molecule verify -s node_monitor, covers: [node_monitor], lab: cluster}
  role-prober: {run: lab/enter molecule verify -s prober, covers: [prober], lab: cluster}
  role-monitoring: {run: lab/enter molecule verify -s monitoring, covers: [monitoring], lab: cluster}
  paging:
    run: lab/enter pytest -q -s tests/e2e/test_paging.py
    covers: [monitoring, prober]
    lab: cluster
  remedies:
    run: lab/enter pytest -q -s tests/e2e/test_remedies.py
    covers: [node_monitor]
    lab: cluster
  monitoring-metrics:
    run: lab/enter pytest -q -s tests/e2e/test_{alert_metrics,monitoring_series}.py
    covers: [monitoring, node_monitor, tests/e2e/test_alert_metrics.py, tests/e2e/test_monitoring_series.py]
    reads: ['tests/monitoring/rule_cases/*']
    lab: cluster
  runbooks:
    run: lab/enter pytest -q -s tests/e2e/test_runbooks_repair.py
    covers: [monitoring, game_day]
    reads: [docs/runbooks.md]
    lab: cluster
  # Two parts, because together they may exceed the timeout on slow cores.
  game-day-easy:
    run: lab/enter pytest -q -s tests/e2e/test_game_day_played.py -k '01 or 02 or 03 or 04 or not wins'
    covers: [game_day]
    lab: cluster
  game-day-hard:
    run: >-
      lab/enter pytest -q -s tests/e2e/test_game_day_played.py
      -k 'not (01 or 02 or 03 or 04 or not wins)'
    covers: [game_day]
    lab: cluster
  role-maintenance_enter:
    run: lab/enter molecule test --destroy=never -s maintenance_enter
    covers: [maintenance_enter, playbooks/maintenance.yml, 'plugins/*/haproxy_sessions.py']
    together: [role-maintenance_exit]
    lab: cluster
  # The node that the scenario before took out.
  role-maintenance_exit:
    run: lab/enter molecule test --destroy=never -s maintenance_exit
    covers: [maintenance_exit, playbooks/maintenance.yml]
    together: [role-maintenance_enter]
    lab: cluster
  lock-on-nodes:
    formerly: lock
    run: lab/enter pytest -q tests/e2e/test_lock_on_nodes.py
    covers: [lock]
    lab: cluster
  awx-jobs:
    run: lab/enter pytest -q tests/e2e/test_awx_jobs.py
    covers: [awx, certificates, node_records, tests/playbooks/awx_project.py]
    lab: cluster
  # Before the upgrades, which leave newer packages on some nodes.
  drift: {run: lab/enter pytest -q tests/e2e/test_drift.py, covers: [drift], lab: cluster}
  role-backup: {run: lab/enter molecule verify -s backup, covers: [backup], lab: cluster}
  # What people lose, and get back.
  restores:
    run: lab/enter pytest -q -s tests/e2e/test_restores.py
    covers: [backup, playbooks/restore.yml, playbooks/backup.yml, playbooks/prove-restore.yml, playbooks/show-backups.yml]
    lab: cluster
  restore-requests:
    run: lab/enter pytest -q -s tests/e2e/test_restore_requests.py
    covers: [backup, playbooks/restore.yml]
    lab: cluster
  backup-contents:
    run: lab/enter pytest -q -s tests/e2e/test_backup_contents.py
    covers: [backup]
    lab: cluster
  backup-failures:
    formerly: backups-go-wrong
    run: lab/enter pytest -q -s tests/e2e/test_backups_go_wrong.py
    covers: [backup]
    lab: cluster
  restore-site:
    run: lab/enter pytest -q -s tests/e2e/test_restore_site.py
    covers: [backup, playbooks/restore.yml]
    alters: true
    lab: cluster
  role-upgrade:
    run: lab/enter molecule test --destroy=never -s upgrade
    covers: [upgrade, certificates, restarts, maintenance_enter, maintenance_exit, lock, node_records,
             'plugins/*/*upgrade*', 'playbooks/upgrade*', tests/newer-packages]
    alters: true
    lab: cluster
  upgrade-failures:
    formerly: upgrade-goes-wrong
    run: lab/enter pytest -q tests/e2e/test_upgrade_goes_wrong.py
    covers: [upgrade, playbooks/upgrade.yml, playbooks/upgrade-node.yml]
    reads: [roles/upgrade/README.md]
    alters: true
    lab: cluster
  # A loadbalancer burns; mailservers follow.
  role-new_machine:
    run: lab/enter molecule test --destroy=never -s new_machine
    covers: [new_machine, playbooks/rebuild-node.yml]
    alters: true
    lab: cluster
  rebuild-mailserver:
    run: lab/enter pytest -q -s tests/e2e/test_nodes_come_and_go.py -k burnt
    covers: [new_machine, etcd, mail_store, postgresql, playbooks/rebuild-node.yml]
    alters: true
    lab: cluster
  # Two parts, because together they may exceed the timeout on slow cores.
  third-loadbalancer:
    run: lab/enter pytest -q -s tests/e2e/test_nodes_come_and_go.py -k third-loadbalancer
    covers: &add_and_remove [new_machine, playbooks/add-node.yml, playbooks/remove-node.yml, 'roles/*/tasks/leave.yml',
                             playbooks/tasks/resume-database-removal.yml, roles/etcd/tasks/check_member.yml,
                             tests/e2e/test_nodes_come_and_go.py, inventories/lab/files/*]
    alters: true
    lab: cluster
  five-databases:
    run: lab/enter pytest -q -s tests/e2e/test_nodes_come_and_go.py -k five-databases
    covers: *add_and_remove
    alters: true
    lab: cluster
  operations-manual:
    run: lab/enter pytest -q tests/e2e/test_operations_manual.py
    covers: [maintenance_enter, maintenance_exit, upgrade, new_machine, 'playbooks/*-node.yml', playbooks/maintenance.yml,
             playbooks/upgrade.yml]
    reads: [docs/operations.md]
    lab: cluster
  secrets-guard:
    run: lab/enter pytest -q tests/e2e/test_secrets_guard.py
    covers: [node_records]
    lab: cluster
  lost-directory:
    run: lab/enter pytest -q tests/e2e/test_lost_directory.py
    covers: [directory, mail_store, node/ha_mail/directory_id.py,
             node/ha_mail/backup/lost_directory.py]
    lab: cluster
  encrypted-secrets:
    run: lab/enter pytest -q tests/e2e/test_encrypted_secrets.py
    covers: [certificates, 'plugins/lookup/*', 'plugins/plugin_utils/secret_files.py']
    lab: cluster
  # Replaces a mailbox, which a later restore of the site would merge with its earlier backup.
  additional-replicas:
    formerly: further-copies
    run: lab/enter pytest -q -s tests/e2e/test_further_copies.py
    covers: [replicator]
    alters: true
    lab: cluster
  # Users and about a minute of faults, judged by a model (tests/torture/README.md).
  torture:
    run: lab/enter python -m tests.torture --seed 1 --minutes 1
    covers: [replicator, queue_journal, dovecot, mail_store, 'tests/torture/*']
    lab: cluster
  torture-stalls:
    run: >-
      lab/enter python -m tests.torture --seed 9 --minutes 0 --faults
      "$(echo {node,lb}-paused{,-repeatedly}) cpu-short slow-fsync packet-loss node-flapping"
    covers: [replicator, keepalived, haproxy, tests/torture/staller.py]
    lab: cluster
  torture-damage:
    run: >-
      lab/enter python -m tests.torture --seed 10 --minutes 0 --faults
      "$(echo {message,index,log}-flipped{,}) two-promotions"
    covers: [replicator, tests/torture/burst.py]
    lab: cluster
  torture-restore:
    run: lab/enter python -m tests.torture --seed 2 --minutes 0.5 --faults none --restore
    covers: [backup, playbooks/restore.yml, tests/torture/site_restore.py]
    alters: true
    lab: cluster
  monitoring-switch:
    run: lab/enter pytest -q -s tests/e2e/test_monitoring_switch.py
    covers: [node_monitor, prober, monitoring]
    lab: cluster
  lab-removal:
    formerly: lab-gone
    run: tests/interrupted down 2 4
    covers: [lab]
    lab: cluster
    removes: true

  # ---- mailservers that share a store ----
  role-mail_store: {run: lab/enter molecule verify -s mail_store, covers: [mail_store], lab: shared}
  shared-idempotence:
    formerly: shared-again
    run: lab/enter ansible-playbook playbooks/test-again.yml -e test_again_how=run
    covers: [wiring, mail_store]
    lab: shared
  shared-failover:
    formerly: shared-lose
    run: lab/enter pytest -q -s tests/e2e/test_node_loss.py -k mail
    covers: [mail_store]
    lab: shared
  shared-disk: {run: FAULTS=disk-hung lab/enter tests/drills, covers: [mail_store, drill], lab: shared}
  shared-restores:
    run: lab/enter pytest -q -s tests/e2e/test_restores.py -k 'somebody or gone_for_good or good_backup'
    covers: [backup, playbooks/restore.yml]
    lab: shared
  shared-rebuild:
    run: lab/enter pytest -q -s tests/e2e/test_nodes_come_and_go.py -k burnt
    covers: [mail_store, playbooks/rebuild-node.yml]
    alters: true
    lab: shared
  shared-fourth-mailserver:
    formerly: shared-fourth
    run: lab/enter pytest -q -s tests/e2e/test_nodes_come_and_go.py -k fourth
    covers: [mail_store, playbooks/add-node.yml, playbooks/remove-node.yml]
    alters: true
    lab: shared
  # Leaves the nodes with another strategy than the inventory has.
  migrate-store:
    run: lab/enter pytest -q -s tests/e2e/test_migrate_store.py
    covers: [playbooks/migrate-store.yml, playbooks/tasks/migrate-mailboxes.yml, 'roles/mail_store/tasks/*',
             'node/ha_mail/store/replicator/*', node/bin/migrate-mailboxes, node/ha_mail/store/migration.py, 'plugins/*/mail_mailbox_place.py']
    alters: true
    lab: shared

  # ---- a firewall pair ----
  role-firewall_pair:
    run: lab/enter molecule test --destroy=never -s firewall_pair
    covers: [firewall_pair, lab]
    lab: pair
    makes: true
  firewall-pair: {run: lab/enter pytest -q -s tests/e2e/test_firewall_pair.py, covers: [firewall_pair], lab: pair}
  firewall-uplinks: {run: lab/enter pytest -q -s tests/e2e/test_firewall_uplinks.py, covers: [firewall_pair], lab: pair}
  firewall-roll: {run: lab/enter pytest -q -s tests/e2e/test_firewall_roll.py, covers: [firewall_pair], lab: pair}
  firewall-upgrade:
    run: lab/enter pytest -q -s tests/e2e/test_firewall_upgrade.py
    covers: [firewall_pair]
    alters: true
    lab: pair
  firewall-hostile:
    run: lab/enter pytest -q -s tests/e2e/test_firewall_hostile.py
    covers: [firewall_pair]
    lab: pair

  # ---- three machines on a LAN ----
  three-drills:
    formerly: three-lose
    run: FAULTS="mailserver-power-off+mailserver-cut loadbalancer-power-off" lab/enter tests/drills
    covers: [keepalived, haproxy, replicator, queue_journal, 'tests/layouts/three/*']
    lab: three
  three-growth:
    formerly: three-grow
    run: lab/enter pytest -q -s tests/e2e/test_growth.py
    covers: [keepalived, haproxy, playbooks/add-node.yml, 'playbooks/tasks/*-load-balancer*',
             tests/e2e/test_nodes_come_and_go.py]
    alters: true
    lab: three

  # ---- three machines and a backup host ----
  lost-quorum:
    run: lab/enter pytest -q -s tests/e2e/test_lost_quorum.py -k 'not (killed or empty)'
    covers: &lost_quorum [etcd, postgresql, node_agent, new_machine, lost_quorum, playbooks/rebuild-node.yml]
    alters: true
    lab: one-site
  lost-quorum-destroyed:
    run: lab/enter pytest -q -s tests/e2e/test_lost_quorum.py -k 'not (uninterrupted or returning or salvaged)'
    covers: *lost_quorum
    alters: true
    lab: one-site
  lost-control-node:
    run: >-
      (command -v restic && command -v age || apt-get -qq install -y --no-install-recommends restic age) &&
      lab/enter pytest -vsx tests/e2e/test_lost_control_node.py
    covers: [backup, playbooks/restore.yml, playbooks/backup.yml, tests/e2e/outside/mailbox_snapshot.py]
    reads: [docs/lost-control-node.md]
    alters: true
    lab: one-site
  torture-lost-quorum:
    run: lab/enter python -m tests.torture --seed 2 --minutes 0 --faults quorum-lost
    covers: *lost_quorum
    alters: true
    lab: one-site

  # ---- three rented machines ----
  role-overlay: {run: lab/enter molecule verify -s overlay, covers: [wiring, overlay, host_firewall], lab: hoster}
  role-floating_address:
    run: lab/enter molecule verify -s floating_address
    covers: [floating_address, overlay, keepalived]
    lab: hoster
  hoster-drills:
    formerly: hoster-lose
    run: FAULTS=mailserver-power-off+mailserver-cut lab/enter tests/drills
    covers: [overlay, keepalived, replicator, queue_journal, drill]
    lab: hoster
  hoster-torture:
    run: lab/enter python -m tests.torture --seed 1 --minutes 1
    covers: [overlay, replicator, queue_journal, 'tests/torture/*']
    lab: hoster
  rotation-overlay:
    run: lab/enter pytest -qs tests/e2e/test_rotate_overlay.py
    covers: [rotation, overlay]
    lab: hoster
  hoster-fourth-mailserver:
    run: lab/enter pytest -qs tests/e2e/test_nodes_come_and_go.py -k fourth
    covers: [overlay, playbooks/add-node.yml, playbooks/remove-node.yml, playbooks/tasks/delete-secrets.yml]
    alters: true
    lab: hoster

  # ---- two sites ----
  two-sites:
    run: lab/make-lab
    covers: [wiring, 'tests/layouts/two-sites/*', lab/make-lab, 'lab/site*', 'lab/*/site*', lab/templates/knot.conf.j2]
    lab: two-sites
    makes: true
  role-site_agent: {run: lab/enter molecule verify -s site_agent, covers: [site_agent], lab: two-sites}
  site-alerts:
    run: lab/enter pytest -qs tests/e2e/test_site_alerts.py
    covers: [tests/e2e/test_site_alerts.py]
    lab: two-sites
  site-loss-report:
    run: lab/enter pytest -q tests/e2e/test_site_loss_report.py
    covers: [site_agent, queue_journal, node/ha_mail/store/replicator/stale.py]
    lab: two-sites
  # A failure of these parts may leave the other site active.
  site-switch:
    run: lab/enter pytest -q -x tests/e2e/test_disaster_recovery.py -k 'not (cut_line or lone_site)'
    covers: [site_agent]
    alters: true
    lab: two-sites
  disaster-recovery:
    run: lab/enter pytest -q -x tests/e2e/test_disaster_recovery.py -k 'cut_line or lone_site'
    covers: [site_agent]
    alters: true
    lab: two-sites
  site-backups:
    run: lab/enter pytest -q -x tests/e2e/test_site_backups.py
    covers: [node/ha_mail/backup/periods.py]
    alters: true
    lab: two-sites
  role-archive: {run: lab/enter molecule verify -s archive, covers: [archive], lab: two-sites}
  site-operations:
    run: lab/enter pytest -q -x tests/e2e/test_site_operations.py -k 'not (fenced or new_machine)'
    covers: [site_agent, upgrade, site, playbooks/tasks/check-site.yml]
    lab: two-sites
  site-replacement:
    run: lab/enter pytest -q -x tests/e2e/test_site_operations.py -k 'fenced or new_machine'
    covers: [site_agent, site, playbooks/tasks/check-site.yml]
    alters: true
    lab: two-sites
  site-lost-in-rejoin:
    run: lab/enter python -m tests.torture --seed 1 --minutes 0 --faults site-lost-in-rejoin
    covers: &site_faults [site_agent, replicator, queue_journal, 'tests/torture/site*', tests/torture/probe.py]
    alters: true
    lab: two-sites
  # Leaves one machine of site_a.
  lost-quorum-and-site:
    run: lab/enter pytest -qs tests/e2e/test_lost_quorum_and_site.py
    covers: [lost_quorum, site_agent]
    alters: true
    lab: two-sites
  # These add the witness to the lab, so parts that expect none belong above them.
  site-dying:
    run: >-
      export WITNESS=1 && lab/site-witness &&
      lab/enter python -m tests.torture --seed 4 --minutes 0 --faults "site-dying site-switch site-lost-in-rejoin"
    covers: *site_faults
    alters: true
    lab: two-sites
  active-site-rebuild:
    run: export WITNESS=1 && lab/site-witness && lab/enter pytest -qs tests/e2e/test_active_site_operations.py -k rebuilt
    covers: [site_agent, witness, new_machine, playbooks/rebuild-node.yml]
    alters: true
    lab: two-sites
  active-site-upgrade:
    run: export WITNESS=1 && lab/site-witness && lab/enter pytest -qs tests/e2e/test_active_site_operations.py -k upgrade
    covers: [site_agent, witness, upgrade, 'playbooks/upgrade*', playbooks/tasks/check-site.yml]
    alters: true
    lab: two-sites
  rotation-two-sites:
    run: >-
      export WITNESS=1 && lab/site-witness &&
      lab/enter pytest -qs tests/e2e/test_rotate_secrets.py -k 'not valkey and not dns and not acme'
    covers: [rotation]
    alters: true
    lab: two-sites
  # Leaves site_a as a single site.
  remove-site:
    run: export WITNESS=1 && lab/site-witness && lab/enter pytest -qsx tests/e2e/test_remove_site.py
    covers: [site_agent, witness, site]
    alters: true
    lab: two-sites
  # Each site fault under load (tests/torture/README.md). Most change the active site, so both directions are played.
  two-sites-torture:
    run: >-
      lab/enter python -m tests.torture --seed 1 --minutes 0 --faults
      "$(echo site-{switch,switch,switch-killed,switch-killed,powered-off,destroyed,line-cut,frozen,back-without-line})
      both-sites-written"
    covers: *site_faults
    lab: site-faults
  torture-archive-sites:
    run: lab/enter python -m tests.torture --seed 5 --minutes 0 --faults "site-switch site-switch archive-destroyed"
    covers: [archive, 'tests/torture/*archive.py']
    lab: site-faults
  # These add the witness to the lab, so parts that expect none belong above them.
  role-witness:
    run: export WITNESS=1 && lab/site-witness && lab/enter molecule verify -s witness
    covers: [witness]
    alters: true
    lab: site-faults
  two-sites-torture-witness:
    run: >-
      export WITNESS=1 && lab/site-witness &&
      lab/enter python -m tests.torture --seed 2 --minutes 0 --faults
      "$(echo site-{switch,switch-killed,powered-off,powered-off,powered-off,destroyed,line-cut,frozen})
      site-back-without-line witness-lost"
    covers: *site_faults
    alters: true
    lab: site-faults
  site-drills:
    run: >-
      export WITNESS=1 && lab/site-witness &&
      lab/enter ansible-playbook mail.ha.drill_site -e drill_fault=site-powered-off &&
      lab/enter ansible-playbook mail.ha.drill_site -e drill_fault=line-cut
    covers: ['playbooks/drill-site*', plugins/plugin_utils/_reports/drill_site.py, ledger/sites.py]
    alters: true
    lab: site-faults

  # ---- two full clusters with Internet mail ----
  two-clusters:
    run: lab/make-lab
    covers: ['tests/layouts/two-clusters/*', lab/make-lab, lab/templates/internet.yml.j2, playbooks/add-site.yml]
    lab: two-clusters
    makes: true
  # Leaves site_b active.
  internet-across-switch:
    run: lab/enter pytest -qs tests/e2e/test_two_clusters.py -k 'not power'
    covers: [site_agent, acme, postsrsd, rspamd, dns_check]
    alters: true
    lab: two-clusters
  two-clusters-power-loss:
    run: lab/enter pytest -qs tests/e2e/test_two_clusters.py -k power
    covers: [site_agent, postgresql, replicator, queue_journal]
    alters: true
    lab: two-clusters

  # ---- a site with another layout: from bare nodes to the service as seen from outside ----
  layout-split:
    run: tests/run-layout split
    covers: [etcd, postgresql, directory, mail_store, 'tests/layouts/split/*', tests/run-layout]
    bare: true
  # The README's path on stock machines, as a sudo user with encrypted secrets, over plain ssh.
  first-site:
    run: tests/run-first-site build
    covers: &first_site [overlay, base, certificates, upgrade, new_machine, 'tools/new*', 'inventories/hoster/*',
                         'playbooks/upgrade*', 'plugins/*/*upgrade*', 'plugins/lookup/*', 'plugins/*new_site*',
                         monitoring, prober, node_monitor, tests/run-first-site, tests/e2e/test_first_site.py]
    together: &first_site_parts [first-site, first-site-routine, first-site-recovery]
    bare: true
  first-site-routine: {run: tests/run-first-site routine, covers: *first_site, together: *first_site_parts}
  first-site-recovery: {run: tests/run-first-site recovery, covers: *first_site, together: *first_site_parts}
  # From the tarball and from git, as an ordinary user who cannot read the checkout.
  installed-release:
    run: >-
      FAST=1 LAYOUT=hoster LAB=release-test
      lab/enter pytest -qsx tests/e2e/test_installed_release.py
    covers: [package, tests/e2e/ordinary_user.py]
    bare: true

  # ---- the default lab with an archive ----
  torture-archive:
    run: >-
      lab/enter python -m tests.torture --seed 5 --minutes 0 --faults "empty-disk journal-killed" &&
      lab/enter python -m tests.torture --seed 6 --minutes 0 --faults "archiver-killed archiver-frozen archive-destroyed"
    covers: [archive, 'tests/torture/*archive.py']
    lab: archived
  archive:
    formerly: archive-use
    run: lab/enter pytest -qsx tests/e2e/test_archive.py
    covers: [archive]
    lab: archived
  # These add an old server, LDAP and the password page to it.
  role-importer:
    run: lab/old-servers && lab/enter molecule test --destroy=never -s importer
    covers: [importer, lab/old-servers, 'lab/old_servers/*', inventories/lab/files/moving-in.yml]
    alters: true
    lab: archived
  role-password_page:
    run: lab/old-servers && lab/enter molecule test --destroy=never -s password_page
    covers: [password_page]
    lab: archived
  help-desk-backups:
    run: lab/enter pytest -q tests/e2e/test_help_desk_backups.py
    covers: [node/ha_mail/backup/accounts.py, node/ha_mail/backup/directory.py, tests/e2e/desk_client.py]
    reads: [docs/help-desk.md]
    lab: archived
  role-ldap:
    run: lab/old-servers && lab/enter molecule test --destroy=never -s ldap
    covers: [ldap]
    lab: archived
  import:
    run: lab/old-servers && lab/enter pytest -vs --tb=short tests/e2e/test_import.py
    covers: [importer]
    lab: archived
  torture-import:
    run: >-
      lab/old-servers && lab/enter python -m tests.torture --seed 8 --minutes 0
      --faults "importer-killed import-stage-destroyed old-server-killed empty-disk dovecot-killed link-cut"
    covers: [importer, tests/torture/imports.py]
    lab: archived
  password-page:
    run: >-
      (command -v chromium || apt-get -qq install -y --no-install-recommends chromium fonts-dejavu-core) &&
      lab/old-servers && lab/enter pytest -qsx tests/e2e/test_password_page.py
    covers: [password_page]
    lab: archived
  ldap:
    formerly: ldap-use
    run: lab/old-servers && lab/enter pytest -qsx tests/e2e/test_ldap.py
    covers: [ldap]
    lab: archived

  # ---- sites that earlier versions have built ----
  upgrade-from-c9baed2:
    run: tests/upgrade-from c9baed2 playbooks/site.yml playbooks/upgrade.yml
    covers: &upgrade_from [upgrade, directory, dovecot, mail_store, replicator, tests/upgrade-from,
                           tests/e2e/prepare-upgrade.yml, 'tests/e2e/*snapshot*', 'playbooks/upgrade*',
                           'plugins/*/*upgrade*']
    bare: true
  upgrade-from-9194cbd: {run: MONITORING=1 tests/upgrade-from 9194cbd, covers: *upgrade_from, bare: true}
  upgrade-from-53e58ff:
    run: TRAFFIC=1 OLD_BACKUP=1 ARCHIVE=1 tests/upgrade-from 53e58ff
    covers: [upgrade, directory, dovecot, mail_store, replicator, postfix, queue_journal, keepalived, node_programs,
             backup, archive, tests/upgrade-from, 'tests/e2e/*snapshot*', tests/e2e/prepare-upgrade.yml,
             tests/e2e/upgrade_checks.py, 'playbooks/upgrade*', 'plugins/*/*upgrade*', etcd, playbooks/restore.yml,
             playbooks/roll-firewalls.yml]
    bare: true

  # ---- the oldest ansible-core, on Debian's Python ----
  oldest-first-site:
    formerly: newest-first-site
    run: NEWEST_ANSIBLE=0 tests/run-first-site build
    covers: &oldest_first_site ['plugins/*/_startup/*', tests/run-first-site, tests/e2e/test_first_site.py]
    together: &oldest_first_site_parts [oldest-first-site, oldest-first-site-routine, oldest-first-site-recovery]
    bare: true
  oldest-first-site-routine:
    formerly: newest-first-site-routine
    run: NEWEST_ANSIBLE=0 tests/run-first-site routine
    covers: *oldest_first_site
    together: *oldest_first_site_parts
  oldest-first-site-recovery:
    formerly: newest-first-site-recovery
    run: NEWEST_ANSIBLE=0 tests/run-first-site recovery
    covers: *oldest_first_site
    together: *oldest_first_site_parts
  oldest-upgrade:
    formerly: newest-upgrade
    run: NEWEST_ANSIBLE=0 tests/upgrade-from 53e58ff
    covers: ['plugins/*/_startup/*']
    bare: true

# What all commands find in their environment.
environment:
  # A lab shares the processors with what runs beside it, process by process (lab/vars.yml).
  SHARES: '0'
  # The verdicts of an interrupted part may be about other code.
  RESUME: '0'
  STEP: ''
