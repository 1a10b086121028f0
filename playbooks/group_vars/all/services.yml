# Every port of the service, and who may connect to it.

# What clients and other mail servers connect to, on the service VIPs. One entry is all that a service needs: balancers, mailservers, firewalls and
# checks are configured from it. A site does not change this list; its inventory adds services, and switches off those that it does not want:
#   mail_further_services: [{name: submissions_2525, port: 2525, protocol: submission, tls: implicit}]
#   mail_services_off: [pop3s]
# All options of an entry are in docs/settings.md. The next run of site.yml removes a deleted service everywhere.
mail_services:
  - {name: smtp, port: 25, protocol: smtp, tls: starttls}
  - {name: submissions, port: 465, protocol: submission, tls: implicit}
  - {name: submission, port: 587, protocol: submission, tls: starttls}
  - {name: imaps, port: 993, protocol: imap, tls: implicit}
  - {name: pop3s, port: 995, protocol: pop3, tls: implicit}
  - {name: sieve, port: 4190, protocol: sieve, tls: starttls}

# Ports on which the nodes of the cluster talk to each other.
mail_cluster_ports:
  # health checks have ports of their own, so that the logs of the real services stay clean
  health_postfix: 10026
  health_dovecot: 10100
  health_mail_store: 10101 # only on the node itself
  node_agent: 9199
  # between mailservers, besides imaps, pop3s and sieve: LMTP towards a seat, quota lookups at a seat
  lmtp: 2424
  quota_status: 12340
  # who guesses passwords: Dovecot asks on the node itself, mailservers tell each other (UDP)
  login_guard: 10102
  # the page on which users change their password, behind the load balancers
  password_page: 10443
  # webmail, behind the load balancers; its way to Postfix, only on the node itself
  webmail: 10444
  webmail_submission: 10113
  # Dovecot's way to the LDAP servers, only on the node itself
  ldap_proxy: 10389
  # at the seats: where backup hosts fetch copies of mailboxes, and where doveadm on any mailserver finds them
  doveadm: 24245
  # between mailservers, where each mailbox lies on two of them: Dovecot's hook and the status (only on the node itself), and replication
  replicator: 10103
  replicator_copies: 24246
  replicator_questions: 24247 # unused and closed; the rules of a site may still name it
  # at the seats: backup hosts ask which mailboxes have changed, and whether a restore is on both copies
  replicator_backups: 24249
  # between mailservers: copies of what each has in its queue
  queue_journal: 24248
  # between mailservers: requests of the command ha-mail
  help_desk: 24253
  # with two sites: the site agents, and their status on the node itself
  site_agent: 24250
  site_status: 10104
  # at the seats: deliveries and quota lookups of the other site, in a tunnel; the first of its ports on the node itself
  site_lmtp: 24251
  site_quota: 24252
  site_tunnel: 24300
  # the etcd that both sites share with a witness
  witness_client: 2479
  witness_peer: 2480
  # databases
  postgresql: 5432
  patroni: 8008
  etcd_client: 2379
  etcd_peer: 2380
  # monitoring, on every node
  node_exporter: 9100
  node_monitor: 9198
  dovecot_metrics: 9900 # only on the node itself
  etcd_metrics: 2381 # only on the node itself
  # on the monitors
  prometheus: 9090
  alertmanager: 9093
  alertmanager_cluster: 9094
  # Internet mail. On the load balancers: ACME challenges, the MTA-STS policy and autoconfig
  http: 80
  https: 443
  # what the spam filter has learnt, and the sending limits
  valkey: 6379
  valkey_sentinel: 26379
  valkey_write: 6380 # only on the node itself
  valkey_read: 6381 # only on the node itself
  # forwards, only on the node itself: the second pass through Postfix, and postsrsd
  srs_smtp: 10110
  srs_forward: 10111
  srs_reverse: 10112
  # between machines without a common network (UDP): WireGuard at their public addresses, and VXLAN inside it
  wireguard: 51820
  vxlan: 4789
  # GlusterFS: management, and the range that bricks take their ports from
  gluster: 24007
  gluster_bricks: 49152-49251

# All ports by name, also for rules in the inventory. proxied_NAME is the port of the service NAME on a mailserver, where the loadbalancers
# connect with a PROXY v2 header.
mail_ports: "{{ mail_services | mail.ha.service_ports(mail_further_services | default([])) | combine(mail_cluster_ports) }}"

# host_firewall opens exactly this on each host, and the firewall pair between its zones.
# from/to: inventory groups, or `any` (the Internet), `admin` (mail_admin_networks). `protocol` is tcp by default. Addresses in `to` and three keys
# are only for the firewall pair: with `at: service_vips` clients connect to the VIPs and not to the hosts' own addresses,
# `limit` limits new connections of one source, and `words` replace addresses in its report.
mail_service_catalogue: "{{ __flows_of_administrators + __services | mail.ha.client_flows + __flows_of_the_cluster + __flows_of_backups
  + (__flows_of_the_overlay if __overlay else []) + (__flows_of_monitoring if __monitored else [])
  + (__flows_of_internet_mail if __internet else []) + (__flows_of_two_sites if __two_sites else [])
  + (__flows_of_the_archive if __archived else []) + (__flows_of_the_import if __importing else [])
  + (__flows_of_the_password_page if __password_page else []) + (__flows_of_ldap if __ldap else [])
  + (__flows_of_webmail if __webmail else []) + __flows_of_relays }}"
# To any address, because those of a provider change.
__flows_relay_ports: >-
  {{ (mail_relays | default([], true) | mail.ha.relay_routes).relays | map(attribute='port')
     | reject('equalto', mail_ports.smtp) | unique | sort }}
__flows_of_relays: >-
  {{ [{'name': 'mail to relays', 'from': ['mailservers'], 'to': ['any'], 'ports': __flows_relay_ports}]
     if __flows_relay_ports else [] }}
__flows_of_the_import: >-
  {{ ([{'name': 'mail from the old server', 'from': ['backups'], 'to': ['any'], 'ports': __import_source_ports}]
      if importer_source.host else [])
     + ([{'name': 'mail for the old server', 'from': ['mailservers'], 'to': ['any'], 'ports': [__import_relay_port]}]
        if __import_relay and __import_relay_port | int != mail_ports.smtp | int else []) }}
__flows_of_the_password_page:
  - {name: password page, from: [any], to: [loadbalancers], at: service_vips, ports: ["{{ __password_page_port }}"],
     limit: {per_minute: 240, burst: 400}}
  - {name: password page behind the load balancers, from: [loadbalancers], to: [mailservers],
     ports: ["{{ mail_ports.password_page }}"]}
__flows_of_webmail:
  - {name: webmail, from: [any], to: [loadbalancers], at: service_vips, ports: ["{{ __webmail_port }}"],
     limit: {per_minute: 1200, burst: 2000}}
  - {name: webmail behind the load balancers, from: [loadbalancers], to: [mailservers],
     ports: ["{{ mail_ports.webmail }}"]}
__flows_of_ldap:
  - {name: ldap, from: [mailservers], to: [any], ports: ["{{ ldap_port }}"]}
__flows_of_administrators:
  - {name: ssh, from: [admin], to: [all], ports: [22]}
# To copies of the archive elsewhere, by ssh and https.
__flows_of_backups: >-
  {{ [{'name': 'copies of backups', 'from': ['backups'], 'to': ['any'], 'ports': [22, 443]}] if __backup_site.places | default([]) else [] }}
# WireGuard answers only peers with a known key. VXLAN comes from the ends of its tunnels (role overlay).
__flows_of_the_overlay:
  - {name: wireguard, from: [any], to: [all], protocol: udp, ports: ["{{ mail_ports.wireguard }}"]}
  - {name: vxlan, from: [169.254.64.0/24], to: [all], protocol: udp, ports: ["{{ mail_ports.vxlan }}"]}
__flows_of_monitoring:
  - {name: metrics, from: [monitors], to: [loadbalancers, mailservers, databases, monitors, backups],
     ports: ["{{ mail_ports.node_exporter }}", "{{ mail_ports.node_monitor }}"]}
  - {name: coordination of remedies, from: [loadbalancers, mailservers, databases],
     to: [loadbalancers, mailservers, databases], ports: ["{{ mail_ports.node_monitor }}"]}
  - {name: status and alerts, from: [admin, monitors], to: [monitors],
     ports: ["{{ mail_ports.prometheus }}", "{{ mail_ports.alertmanager }}"]}
  - {name: alertmanager cluster, from: [monitors], to: [monitors], ports: ["{{ mail_ports.alertmanager_cluster }}"]}
  - {name: notifications, from: [monitors], to: [any], ports: [443, 465, 587]}
__flows_of_internet_mail:
  - {name: web for mail clients, from: [any], to: [loadbalancers], at: service_vips,
     ports: ["{{ mail_ports.http }}", "{{ mail_ports.https }}"], limit: {per_minute: 240, burst: 400}}
  - {name: certificates and policies, from: [loadbalancers, mailservers], to: [any], ports: [443]}
  - {name: recursive dns, from: [mailservers], to: [any], protocol: udp, ports: [53]}
  - {name: recursive dns over tcp, from: [mailservers], to: [any], ports: [53]}
  - {name: fuzzy hashes of rspamd, from: [mailservers], to: [any], protocol: udp, ports: [11335]}
  - {name: valkey, from: [mailservers, databases], to: [mailservers, databases],
     ports: ["{{ mail_ports.valkey }}", "{{ mail_ports.valkey_sentinel }}"]}
  - {name: backups of valkey, from: [backups], to: [mailservers], ports: ["{{ mail_ports.valkey }}"]}
__flows_of_the_archive: >-
  {{ __flows_from_the_archive + (__flows_from_the_archive_to_the_other_site if __two_sites else [])
     if __archive_host in groups['backups'] | default([]) else __flows_from_the_other_archive }}
__flows_from_the_archive:
  - {name: mail for the archive, from: [backups], to: [mailservers], ports: ["{{ mail_ports.queue_journal }}"]}
  - name: copies and heads of the archive
    from: [backups]
    to: [any]
    ports: >-
      {{ ([archive_second_copy.port | default(22, true) | int, 443]
          + ([archive_forward.port | default(25, true) | int] if archive_forward else [])) | unique }}
__flows_from_the_archive_to_the_other_site:
  - {name: mail of the other site for the archive, from: [backups], to: "{{ __flows_far_mailservers }}",
     ports: ["{{ mail_ports.queue_journal }}"], words: {to: the other site's mailservers}}
__flows_from_the_other_archive:
  - {name: mail for the archive, from: ["{{ __archive_site.address }}"], to: [mailservers],
     ports: ["{{ mail_ports.queue_journal }}"], words: {from: the archive at the other site}}
__flows_of_two_sites: >-
  {{ __flows_of_sites + (__flows_of_the_witness if __witnessed else [])
     + (__flows_of_dns_updates if (mail_site_dns | default({}, true)).get('server') else []) }}
__flows_far_nodes: "{{ __far_nodes | map(attribute='address') | list }}"
__flows_far_mailservers: "{{ __far_mailservers | map(attribute='address') | list }}"
__flows_database_ports: ["{{ mail_ports.etcd_client }}", "{{ mail_ports.postgresql }}"]
__flows_copy_ports:
  ["{{ mail_ports.replicator_copies }}", "{{ mail_ports.queue_journal }}", "{{ mail_ports.help_desk }}"]
__flows_seat_ports: >-
  {{ __seat_endpoints | map(attribute='port') | reject('equalto', mail_ports.lmtp) | list
     + [mail_ports.doveadm, mail_ports.site_lmtp, mail_ports.site_quota] }}
# Either site may be the active one, so each flow between them exists in both directions.
__flows_of_sites:
  - {name: site agents, from: [mailservers, databases, monitors, backups], to: [mailservers, databases],
     ports: ["{{ mail_ports.site_agent }}"]}
  - {name: record of the active site, from: [mailservers], to: [databases], ports: ["{{ mail_ports.etcd_client }}"]}
  - {name: site agents for the other site, from: "{{ __flows_far_nodes }}", to: [mailservers, databases],
     ports: ["{{ mail_ports.site_agent }}"], words: {from: the other site}}
  - {name: site agents of the other site, from: [mailservers, databases], to: "{{ __flows_far_nodes }}",
     ports: ["{{ mail_ports.site_agent }}"], words: {to: the other site}}
  - {name: databases for the other site, from: "{{ __flows_far_nodes }}", to: [databases],
     ports: "{{ __flows_database_ports }}", words: {from: the other site}}
  - {name: databases of the other site, from: [mailservers, databases],
     to: "{{ __far_databases | map(attribute='address') | list }}",
     ports: "{{ __flows_database_ports }}", words: {to: the other site's databases}}
  - {name: copies from the other site, from: "{{ __flows_far_mailservers }}", to: [mailservers],
     ports: "{{ __flows_copy_ports }}", words: {from: the other site's mailservers}}
  - {name: copies to the other site, from: [mailservers], to: "{{ __flows_far_mailservers }}",
     ports: "{{ __flows_copy_ports }}", words: {to: the other site's mailservers}}
  - {name: seats for the other site, from: "{{ __flows_far_mailservers }}",
     to: "{{ ['mailservers'] + mail_seats | map(attribute='address') | list }}",
     ports: "{{ __flows_seat_ports }}", words: {from: the other site's mailservers, to: "mailservers, seats"}}
  - {name: seats of the other site, from: [mailservers],
     to: "{{ __flows_far_mailservers + __far_seats | map(attribute='address') | list }}",
     ports: "{{ __flows_seat_ports }}", words: {to: "the other site's mailservers, seats"}}
__flows_witness_members: "{{ __witness_members | map(attribute='address') | list }}"
__flows_witness_others: "{{ __witness_members | rejectattr('name', 'in', __site.databases) | map(attribute='address') | list }}"
# The witness host has its own rules (wiring/witness.yml).
__flows_of_the_witness:
  - {name: clients of the witness, from: "{{ ['mailservers', 'databases'] + __flows_far_nodes }}", to: [databases],
     ports: ["{{ mail_ports.witness_client }}"], words: {from: the other site}}
  - {name: members of the witness, from: "{{ __flows_witness_members }}", to: [databases],
     ports: ["{{ mail_ports.witness_client }}", "{{ mail_ports.witness_peer }}"]}
  - {name: requests to the witness, from: [mailservers, databases], to: "{{ __flows_witness_others }}",
     ports: ["{{ mail_ports.witness_client }}"]}
  - {name: peers of the witness, from: [databases], to: "{{ __flows_witness_others }}", ports: ["{{ mail_ports.witness_peer }}"]}
__flows_of_dns_updates:
  - {name: dns updates, from: [databases], to: ["{{ mail_site_dns.server }}"], protocol: udp,
     ports: ["{{ mail_site_dns.port | default(53, true) }}"]}
  - {name: dns updates over tcp, from: [databases], to: ["{{ mail_site_dns.server }}"],
     ports: ["{{ mail_site_dns.port | default(53, true) }}"]}
__flows_of_the_cluster:
  - {name: mail behind the balancers, from: [loadbalancers], to: [mailservers], ports: "{{ __services | map(attribute='proxied_port') | list }}"}
  - {name: health checks, from: [loadbalancers, monitors], to: [mailservers],
     ports: ["{{ mail_ports.health_postfix }}", "{{ mail_ports.health_dovecot }}"]}
  - {name: node agent, from: [loadbalancers, mailservers, databases, monitors], to: [loadbalancers, mailservers, databases],
     ports: ["{{ mail_ports.node_agent }}"]}
  - {name: seats, from: [mailservers], to: [mailservers], ports: "{{ __seat_endpoints | map(attribute='port') + [mail_ports.quota_status] }}"}
  - {name: wrong passwords, from: [mailservers], to: [mailservers], protocol: udp, ports: ["{{ mail_ports.login_guard }}"]}
  - {name: shared store, from: [mailservers], to: [mailservers],
     ports: ["{{ mail_ports.gluster }}", "{{ mail_ports.gluster_bricks }}"]}
  - {name: second copies of mailboxes, from: [mailservers], to: [mailservers], ports: ["{{ mail_ports.replicator_copies }}"]}
  - {name: copies of accepted mail, from: [mailservers], to: [mailservers], ports: ["{{ mail_ports.queue_journal }}"]}
  - {name: help desk, from: [mailservers], to: [mailservers], ports: ["{{ mail_ports.help_desk }}"]}
  - {name: administration of mailboxes, from: [backups, mailservers], to: [mailservers], ports: ["{{ mail_ports.doveadm }}"]}
  - {name: state of mailboxes, from: [backups], to: [mailservers], ports: ["{{ mail_ports.replicator_backups }}"]}
  - {name: directory, from: [mailservers, databases, monitors, backups], to: [databases], ports: ["{{ mail_ports.postgresql }}"]}
  - {name: patroni, from: [databases, monitors], to: [databases], ports: ["{{ mail_ports.patroni }}"]}
  - {name: etcd, from: [databases], to: [databases], ports: ["{{ mail_ports.etcd_client }}", "{{ mail_ports.etcd_peer }}"]}
  - {name: outbound mail, from: [mailservers], to: [any], ports: ["{{ mail_ports.smtp }}"]}
  - {name: vrrp of the balancers, from: [loadbalancers], to: [loadbalancers], protocol: vrrp}
  - {name: vrrp of the seats, from: [mailservers], to: [mailservers], protocol: vrrp}
