requires_ansible: '>=2.19.0'

# Import paths from before module_utils was split into packages. This section serves modules ...
plugin_routing:
  module_utils:
    addresses: {redirect: mail.ha._directory.addresses}
    asking: {redirect: mail.ha._health.asking}
    checks: {redirect: mail.ha._health.checks}
    checks.certificates: {redirect: mail.ha._health.checks.certificates}
    checks.dovecot: {redirect: mail.ha._health.checks.dovecot}
    checks.etcd: {redirect: mail.ha._health.checks.etcd}
    checks.firewall: {redirect: mail.ha._health.checks.firewall}
    checks.haproxy: {redirect: mail.ha._health.checks.haproxy}
    checks.mail_store: {redirect: mail.ha._health.checks.mail_store}
    checks.maintenance: {redirect: mail.ha._health.checks.maintenance}
    checks.node: {redirect: mail.ha._health.checks.node}
    checks.patroni: {redirect: mail.ha._health.checks.patroni}
    checks.postfix_queue: {redirect: mail.ha._health.checks.postfix_queue}
    checks.vrrp: {redirect: mail.ha._health.checks.vrrp}
    connection: {redirect: mail.ha._directory.connection}
    directory: {redirect: mail.ha._directory.directory}
    directory_moves: {redirect: mail.ha._directory.directory_moves}
    dovecot: {redirect: mail.ha._health.dovecot}
    drill: {redirect: mail.ha._operations.drill}
    etcd: {redirect: mail.ha._health.etcd}
    gluster: {redirect: mail.ha._store.gluster}
    gluster_brick: {redirect: mail.ha._store.gluster_brick}
    haproxy: {redirect: mail.ha._health.haproxy}
    mail_clients: {redirect: mail.ha._health.mail_clients}
    mail_copies: {redirect: mail.ha._store.mail_copies}
    mail_journal: {redirect: mail.ha._trace.mail_journal}
    mail_log: {redirect: mail.ha._trace.mail_log}
    mail_search: {redirect: mail.ha._trace.mail_search}
    mail_store: {redirect: mail.ha._store.mail_store}
    maintenance: {redirect: mail.ha._health.maintenance}
    neighbours: {redirect: mail.ha._health.neighbours}
    node_upgrades: {redirect: mail.ha._operations.node_upgrades}
    passwords: {redirect: mail.ha._directory.passwords}
    patroni: {redirect: mail.ha._health.patroni}
    pausing: {redirect: mail.ha._directory.pausing}
    postfix_queue: {redirect: mail.ha._health.postfix_queue}
    schema: {redirect: mail.ha._directory.schema}
    seat_placement: {redirect: mail.ha._store.seat_placement}
    served_certificate: {redirect: mail.ha._health.served_certificate}
    twin_state: {redirect: mail.ha._health.twin_state}
    unit: {redirect: mail.ha._operations.unit}
    vrrp: {redirect: mail.ha._health.vrrp}

# ... and this one plugins on the control node.
import_redirection:
  ansible_collections.mail.ha.plugins.module_utils.access_errors:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._health.access_errors
  ansible_collections.mail.ha.plugins.module_utils.addresses:
    redirect: ansible_collections.mail.ha.plugins.module_utils._directory.addresses
  ansible_collections.mail.ha.plugins.module_utils.asking:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.asking
  ansible_collections.mail.ha.plugins.module_utils.awx_jobs:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._operations.awx_jobs
  ansible_collections.mail.ha.plugins.module_utils.backup_promises:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._objectives.backup_promises
  ansible_collections.mail.ha.plugins.module_utils.certificate_report:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._reports.certificate_report
  ansible_collections.mail.ha.plugins.module_utils.checks:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.checks
  ansible_collections.mail.ha.plugins.module_utils.child_playbook:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._operations.child_playbook
  ansible_collections.mail.ha.plugins.module_utils.client_services:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._topology.client_services
  ansible_collections.mail.ha.plugins.module_utils.cluster_evidence:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_evidence
  ansible_collections.mail.ha.plugins.module_utils.cluster_health:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_health
  ansible_collections.mail.ha.plugins.module_utils.cluster_metrics:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_metrics
  ansible_collections.mail.ha.plugins.module_utils.cluster_share:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_share
  ansible_collections.mail.ha.plugins.module_utils.cluster_spare:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.cluster_spare
  ansible_collections.mail.ha.plugins.module_utils.connection:
    redirect: ansible_collections.mail.ha.plugins.module_utils._directory.connection
  ansible_collections.mail.ha.plugins.module_utils.directory:
    redirect: ansible_collections.mail.ha.plugins.module_utils._directory.directory
  ansible_collections.mail.ha.plugins.module_utils.directory_moves:
    redirect: ansible_collections.mail.ha.plugins.module_utils._directory.directory_moves
  ansible_collections.mail.ha.plugins.module_utils.dovecot:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.dovecot
  ansible_collections.mail.ha.plugins.module_utils.drift:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._health.drift
  ansible_collections.mail.ha.plugins.module_utils.drill:
    redirect: ansible_collections.mail.ha.plugins.module_utils._operations.drill
  ansible_collections.mail.ha.plugins.module_utils.etcd:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.etcd
  ansible_collections.mail.ha.plugins.module_utils.firewall_change:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.firewall_change
  ansible_collections.mail.ha.plugins.module_utils.firewall_cisco_asa:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.cisco_asa
  ansible_collections.mail.ha.plugins.module_utils.firewall_cisco_asa_rules:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.cisco_asa_rules
  ansible_collections.mail.ha.plugins.module_utils.firewall_dialect:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.dialect
  ansible_collections.mail.ha.plugins.module_utils.firewall_fortinet:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.fortinet
  ansible_collections.mail.ha.plugins.module_utils.firewall_fortinet_rules:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.fortinet_rules
  ansible_collections.mail.ha.plugins.module_utils.firewall_juniper_junos:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.juniper_junos
  ansible_collections.mail.ha.plugins.module_utils.firewall_juniper_junos_rules:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.juniper_junos_rules
  ansible_collections.mail.ha.plugins.module_utils.firewall_linux:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.linux
  ansible_collections.mail.ha.plugins.module_utils.firewall_linux_upgrades:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.linux_upgrades
  ansible_collections.mail.ha.plugins.module_utils.firewall_nftables:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.nftables
  ansible_collections.mail.ha.plugins.module_utils.firewall_pair:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.pair
  ansible_collections.mail.ha.plugins.module_utils.firewall_platforms:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.platforms
  ansible_collections.mail.ha.plugins.module_utils.firewall_policy:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.policy
  ansible_collections.mail.ha.plugins.module_utils.firewall_space:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.space
  ansible_collections.mail.ha.plugins.module_utils.firewall_text:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.text
  ansible_collections.mail.ha.plugins.module_utils.firewall_vyos:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.vyos
  ansible_collections.mail.ha.plugins.module_utils.firewall_vyos_rules:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.vyos_rules
  ansible_collections.mail.ha.plugins.module_utils.gluster:
    redirect: ansible_collections.mail.ha.plugins.module_utils._store.gluster
  ansible_collections.mail.ha.plugins.module_utils.gluster_brick:
    redirect: ansible_collections.mail.ha.plugins.module_utils._store.gluster_brick
  ansible_collections.mail.ha.plugins.module_utils.group_checks:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._health.group_checks
  ansible_collections.mail.ha.plugins.module_utils.haproxy:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.haproxy
  ansible_collections.mail.ha.plugins.module_utils.haproxy_limits:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._objectives.haproxy_limits
  ansible_collections.mail.ha.plugins.module_utils.inventory_accounts:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.accounts
  ansible_collections.mail.ha.plugins.module_utils.inventory_addresses:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.inventory_addresses
  ansible_collections.mail.ha.plugins.module_utils.inventory_backups:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.backups
  ansible_collections.mail.ha.plugins.module_utils.inventory_certificates:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.certificates
  ansible_collections.mail.ha.plugins.module_utils.inventory_finding:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding
  ansible_collections.mail.ha.plugins.module_utils.inventory_firewall:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.firewall
  ansible_collections.mail.ha.plugins.module_utils.inventory_leftovers:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.leftovers
  ansible_collections.mail.ha.plugins.module_utils.inventory_names:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.names
  ansible_collections.mail.ha.plugins.module_utils.inventory_overlay:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.overlay
  ansible_collections.mail.ha.plugins.module_utils.inventory_places:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.places
  ansible_collections.mail.ha.plugins.module_utils.inventory_policy:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.policy
  ansible_collections.mail.ha.plugins.module_utils.inventory_roles:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.roles
  ansible_collections.mail.ha.plugins.module_utils.inventory_rules:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.inventory_rules
  ansible_collections.mail.ha.plugins.module_utils.inventory_senders:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.senders
  ansible_collections.mail.ha.plugins.module_utils.inventory_servers:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.servers
  ansible_collections.mail.ha.plugins.module_utils.inventory_services:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.services
  ansible_collections.mail.ha.plugins.module_utils.inventory_topology:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.topology
  ansible_collections.mail.ha.plugins.module_utils.inventory_variables:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.variables
  ansible_collections.mail.ha.plugins.module_utils.inventory_wiring:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.derived
  ansible_collections.mail.ha.plugins.module_utils.inventory_written:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.written
  ansible_collections.mail.ha.plugins.module_utils.ledger_accounts:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._operations.ledger_accounts
  ansible_collections.mail.ha.plugins.module_utils.mail_clients:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.mail_clients
  ansible_collections.mail.ha.plugins.module_utils.mail_copies:
    redirect: ansible_collections.mail.ha.plugins.module_utils._store.mail_copies
  ansible_collections.mail.ha.plugins.module_utils.mail_journal:
    redirect: ansible_collections.mail.ha.plugins.module_utils._trace.mail_journal
  ansible_collections.mail.ha.plugins.module_utils.mail_log:
    redirect: ansible_collections.mail.ha.plugins.module_utils._trace.mail_log
  ansible_collections.mail.ha.plugins.module_utils.mail_search:
    redirect: ansible_collections.mail.ha.plugins.module_utils._trace.mail_search
  ansible_collections.mail.ha.plugins.module_utils.mail_store:
    redirect: ansible_collections.mail.ha.plugins.module_utils._store.mail_store
  ansible_collections.mail.ha.plugins.module_utils.mail_store_copies:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._store.mail_store_copies
  ansible_collections.mail.ha.plugins.module_utils.mail_store_samples:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._store.mail_store_samples
  ansible_collections.mail.ha.plugins.module_utils.mail_story:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._reports.mail_story
  ansible_collections.mail.ha.plugins.module_utils.mail_story_text:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._reports.mail_story_text
  ansible_collections.mail.ha.plugins.module_utils.maintenance:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.maintenance
  ansible_collections.mail.ha.plugins.module_utils.neighbours:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.neighbours
  ansible_collections.mail.ha.plugins.module_utils.node_upgrades:
    redirect: ansible_collections.mail.ha.plugins.module_utils._operations.node_upgrades
  ansible_collections.mail.ha.plugins.module_utils.objectives:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.objectives
  ansible_collections.mail.ha.plugins.module_utils.objectives_failures:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives_failures
  ansible_collections.mail.ha.plugins.module_utils.objectives_layout:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives_layout
  ansible_collections.mail.ha.plugins.module_utils.objectives_members:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._objectives.objectives_members
  ansible_collections.mail.ha.plugins.module_utils.overlay:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._topology.overlay
  ansible_collections.mail.ha.plugins.module_utils.passwords:
    redirect: ansible_collections.mail.ha.plugins.module_utils._directory.passwords
  ansible_collections.mail.ha.plugins.module_utils.patroni:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.patroni
  ansible_collections.mail.ha.plugins.module_utils.pausing:
    redirect: ansible_collections.mail.ha.plugins.module_utils._directory.pausing
  ansible_collections.mail.ha.plugins.module_utils.placement_plan:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._store.placement_plan
  ansible_collections.mail.ha.plugins.module_utils.postfix_queue:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.postfix_queue
  ansible_collections.mail.ha.plugins.module_utils.queues_text:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._reports.queues_text
  ansible_collections.mail.ha.plugins.module_utils.redundancy:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._reports.redundancy
  ansible_collections.mail.ha.plugins.module_utils.redundancy_outside:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._reports.redundancy_outside
  ansible_collections.mail.ha.plugins.module_utils.redundancy_text:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._reports.redundancy_text
  ansible_collections.mail.ha.plugins.module_utils.registers:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._health.registers
  ansible_collections.mail.ha.plugins.module_utils.schema:
    redirect: ansible_collections.mail.ha.plugins.module_utils._directory.schema
  ansible_collections.mail.ha.plugins.module_utils.seat_changes:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._store.seat_changes
  ansible_collections.mail.ha.plugins.module_utils.seat_pairs:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._store.seat_pairs
  ansible_collections.mail.ha.plugins.module_utils.seat_placement:
    redirect: ansible_collections.mail.ha.plugins.module_utils._store.seat_placement
  ansible_collections.mail.ha.plugins.module_utils.served_certificate:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.served_certificate
  ansible_collections.mail.ha.plugins.module_utils.sizing:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._objectives.sizing
  ansible_collections.mail.ha.plugins.module_utils.topology:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._topology.topology
  ansible_collections.mail.ha.plugins.module_utils.twin_state:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.twin_state
  ansible_collections.mail.ha.plugins.module_utils.unit:
    redirect: ansible_collections.mail.ha.plugins.module_utils._operations.unit
  ansible_collections.mail.ha.plugins.module_utils.upgrade_plan:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._operations.upgrade_plan
  ansible_collections.mail.ha.plugins.module_utils.vrrp:
    redirect: ansible_collections.mail.ha.plugins.module_utils._health.vrrp
  ansible_collections.mail.ha.plugins.plugin_utils.firewall_action:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.action
  ansible_collections.mail.ha.plugins.plugin_utils.firewall_session:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._firewall.session
  ansible_collections.mail.ha.plugins.plugin_utils.inventory_check:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.inventory_check
  ansible_collections.mail.ha.plugins.plugin_utils.inventory_data:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.inventory_data
  ansible_collections.mail.ha.plugins.plugin_utils.inventory_named:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.inventory_named
  ansible_collections.mail.ha.plugins.plugin_utils.inventory_sources:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.inventory_sources
  ansible_collections.mail.ha.plugins.plugin_utils.inventory_text:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.text
  ansible_collections.mail.ha.plugins.plugin_utils.origin:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.origin
  ansible_collections.mail.ha.plugins.plugin_utils.overrides:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._compat.overrides
  ansible_collections.mail.ha.plugins.plugin_utils.password_pipe:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._operations.password_pipe
  ansible_collections.mail.ha.plugins.plugin_utils.wiring:
    redirect: ansible_collections.mail.ha.plugins.plugin_utils._inventory.wiring
