# Facts of the site. Every variable is described by `ansible-doc -t role validate_inventory -e site -r roles`.
# Settings of one product go to files of their own beside this one, named after the role: group_vars/<group>/<role>.yml. They win over
# what the playbooks set; what these derive from the variables below is refused by check-inventory.yml, which names the one to change.

# How Ansible gets onto the hosts.
ansible_user: root
# ansible_user: admin
# ansible_become: true

# The name clients use. Its A and AAAA records are the addresses of all service VIPs, the MX records of your domains point to it,
# and each VIP's PTR record points back to it.
mail_service_name: mail.example.org
# Further names that the certificate has to cover, such as old names of the service.
mail_service_alternative_names: [imap.example.org, smtp.example.org]
# The nodes' own names end in this: lb-a1.nodes.example.org. It need not be in DNS.
mail_internal_domain: nodes.example.org

# What is generated once: passwords, the internal certificate authority. It is not for version control as it is. To keep it there, encrypt it, and
# again when a run has made something new (what is encrypted already is left alone):
#
#   grep -rLZ --exclude=ca.crt '^\$ANSIBLE_VAULT;' inventories/<your site>/secrets | xargs -0r ansible-vault encrypt
#
# and give --vault-password-file to every run. Files and values encrypted with ansible-vault are read wherever a plain one is, but for ssh keys:
# ssh takes an encrypted one from its agent only (`ansible-vault view KEY | ssh-add -`).
mail_secrets_dir: "{{ inventory_dir }}/secrets"

# Without these two, the internal authority makes a certificate for the service as well, which clients do not trust by
# themselves. The first file holds the certificate and its intermediates, the second its key without passphrase; encrypt it.
# mail_service_certificate_file: "{{ inventory_dir }}/files/mail.example.org.pem"
# mail_service_certificate_key_file: "{{ inventory_dir }}/files/mail.example.org.key"

# Where mailboxes lie: each on the disks of two mailservers (`replicated`, see role replicator), or on a file system that all of them share (`shared`, see
# role mail_store, which also says how a site changes from the second to the first).
mail_store_strategy: replicated

# Networks. The IPv4 and the IPv6 range of one layer-2 segment carry the same name.
mail_networks:
  - {name: management, cidr: 198.51.100.0/24}
  - {name: service, cidr: 203.0.113.0/24}
  - {name: service, cidr: "2001:db8:a:1::/64"}
# Where ssh may come from. The control node has to be in one of them.
mail_admin_networks: [198.51.100.0/24]

# The firewall pair: zones, what passes besides the service, and under which address mail leaves (it is in the SPF record).
# playbooks/show-firewall-policy.yml shows what it comes to, and why. Here it is two Debian machines: `virtual` are the addresses that the active one
# holds, which hosts use as their gateway and to which the provider routes the service network. An appliance needs zones and interfaces only.
mail_firewall_platform: linux
mail_firewall_version: "13"
mail_firewall:
  sync_interface: enp4s0
  zones:
    - {name: wan, internet: true, interface: enp1s0, vrid: 11, virtual: [192.0.2.2/29, "2001:db8:ffff:1::2/64"], neighbours: [192.0.2.1, 192.0.2.6]}
    # Two providers instead of one, with Linux firewalls: mail and answers leave by one that works, told by what answers behind it, and the first is
    # preferred. The networks of the zones are the site's own (provider independent), and each provider routes them to its virtual addresses;
    # addresses of one provider would have to be translated for the other, which is not done here. mail_firewall_addresses then has wan_a and wan_b
    # in the place of wan, and the firewalls an IPv6 address of their own in both networks.
    # - name: wan
    #   internet: true
    #   uplinks:
    #     - name: wan_a
    #       interface: enp1s0
    #       vrid: 11
    #       virtual: [192.0.2.2/29, "2001:db8:ffff:1::2/64"]
    #       gateways: [192.0.2.1, "2001:db8:ffff:1::1"]
    #       probes: [192.0.2.53, 192.0.2.54, "2001:db8:ffff::53", "2001:db8:ffff::54"] # pinged; of each family two that do not fail together
    #     - name: wan_b
    #       interface: enp5s0
    #       vrid: 13
    #       virtual: [192.0.2.66/29, "2001:db8:fffe:1::2/64"]
    #       gateways: [192.0.2.65, "2001:db8:fffe:1::1"]
    #       probes: [192.0.2.117, 192.0.2.118, "2001:db8:fffe::53", "2001:db8:fffe::54"]
    - name: service
      networks: [203.0.113.0/24, "2001:db8:a:1::/64"]
      interface: enp2s0
      vrid: 12
      virtual: [203.0.113.1/24, "2001:db8:a:1::1/64"]
      neighbours: [203.0.113.11, 203.0.113.21]
    # Where the firewalls themselves are managed; they hold no address there together.
    - {name: management, networks: [198.51.100.0/24], interface: enp3s0}
  rules:
    - {name: name service, from: [service], to: [192.0.2.53, "2001:db8:ffff::53"], protocol: udp, ports: ["53"]}
    - {name: name service with large answers, from: [service], to: [192.0.2.53, "2001:db8:ffff::53"], ports: ["53"]}
    - {name: time, from: [service], to: [any], protocol: udp, ports: ["123"]}
    - {name: packages, from: [service], to: [any], ports: ["80", "443"]}
  nat:
    - {name: mail leaves as the service, from: service, to: wan, protocol: tcp, ports: ["25"], address: 203.0.113.101, address6: "2001:db8:a:1::101"}

# The addresses in DNS. Both load balancers carry traffic: each prefers its own, and takes over the other's.
# vrid is 1 to 255 and must not be used by anything else in the network, routers included.
mail_service_vips:
  - {name: vip1, address: 203.0.113.101, vrid: 51, prefers: lb-a1}
  - {name: vip2, address: 203.0.113.102, vrid: 52, prefers: lb-a2}
  - {name: vip1-v6, address: "2001:db8:a:1::101", vrid: 53, prefers: lb-a1}
  - {name: vip2-v6, address: "2001:db8:a:1::102", vrid: 54, prefers: lb-a2}

# Seats: internal addresses that users are spread over, four for each mailserver. The directory stores the name of the seat
# with each user, so names stay; seats can be added.
mail_seats:
  - {name: seat01, address: 203.0.113.201, vrid: 101}
  - {name: seat02, address: 203.0.113.202, vrid: 102}
  - {name: seat03, address: 203.0.113.203, vrid: 103}
  - {name: seat04, address: 203.0.113.204, vrid: 104}
  - {name: seat05, address: 203.0.113.205, vrid: 105}
  - {name: seat06, address: 203.0.113.206, vrid: 106}
  - {name: seat07, address: 203.0.113.207, vrid: 107}
  - {name: seat08, address: 203.0.113.208, vrid: 108}
  - {name: seat09, address: 203.0.113.209, vrid: 109}
  - {name: seat10, address: 203.0.113.210, vrid: 110}
  - {name: seat11, address: 203.0.113.211, vrid: 111}
  - {name: seat12, address: 203.0.113.212, vrid: 112}

# Ports for clients besides the usual ones (25, 465, 587, 993, 995 and 4190), and those that the site does without.
# mail_further_services: [{name: submissions_2525, port: 2525, protocol: submission, tls: implicit}]
# mail_services_off: [pop3s]

# Two resolvers at least: a mail server asks all the time, and waits for dead ones.
mail_nameservers: [192.0.2.53, "2001:db8:ffff::53"]
mail_ntp_servers: [ntp1.example.org, ntp2.example.org]

# Senders that the whole site refuses or lets pass; a domain may have `senders` of its own (accounts.yml). A dot stands for all subdomains too.
# mail_senders:
#   - {sender: .example.com, action: refuse, reason: unwanted offers}
#   - {sender: friend@mail.example.com, action: accept}

# Number of accounts for which processes, memory and connection tracking are sized, 500 by default.
# mail_expected_accounts: 2000

# What the site has to hold when something breaks. All timers come from it; playbooks/show-objectives.yml shows how, and what each
# failure takes at the worst. What cannot be met is refused, with the reason. All but `queue` are the defaults.
mail_objectives:
  rto: # seconds until every new session is answered again
    smtp: 3
    submission: 3
    imap: 5
    directory_write: 30
    site: 900
  rpo: # seconds of acknowledged changes that may be lost; the words make no promise
    queue: 0 # nothing is accepted without a copy on another mailserver; by default (returns_with_machine) it may burn with its machine
    mailbox: 0
    directory: 0
    site: returns_with_site

# DKIM, spam filtering, sending limits, public certificates and autoconfig; see docs/going-live.md.
mail_internet: true

# The status page, alerts, automatic remedies and measured availability; see docs/monitoring.md.
mail_monitoring: true
# Nobody is paged until this names a receiver of yours (docs/alerts.md). Keep secret URLs and keys in ansible-vault.
mail_alert_receivers:
  - {name: on-call, type: webhook, url: "https://198.51.100.60/alerts"}
# A service outside the site that pages you when the monitors stop calling it.
# mail_alert_heartbeat_url: "{{ vault_heartbeat_url }}"

# Drills (playbooks/drill.yml) break something of the running service on purpose and watch what clients see. Power is switched by
# commands on the control node: kill is a machine that dies with its connections closed, off a plug that is pulled.
# mail_drills_allowed: true
# mail_power_commands:
#   kill: ipmitool -I lanplus -H bmc-{{ inventory_hostname }}.example.org -U drill -f /etc/ha-mail/bmc-password chassis power reset
#   "off": ipmitool -I lanplus -H bmc-{{ inventory_hostname }}.example.org -U drill -f /etc/ha-mail/bmc-password chassis power off
#   "on": ipmitool -I lanplus -H bmc-{{ inventory_hostname }}.example.org -U drill -f /etc/ha-mail/bmc-password chassis power on
#   pause: virsh -c qemu+ssh://hypervisor.example.org/system suspend {{ inventory_hostname }}
#   unpause: virsh -c qemu+ssh://hypervisor.example.org/system resume {{ inventory_hostname }}

# A test installation may do with one load balancer or one database: this turns the errors into warnings.
# mail_allow_single_points: true
# What may fail as a whole and end a service, by name; check-redundancy.yml fails on everything else of that kind. With mail_sites
# the site need not be listed.
mail_accepted_single_points: [site_a]

# A second site (docs/disaster-recovery.md). These variables are the same in both inventories, as are mail_secrets_dir, the
# names, the accounts and mail_objectives. check-inventory.yml prints the right entry for the inventory's own site.
# mail_sites:
#   - name: site_a
#     inventory: "{{ inventory_dir | dirname }}/site_a"
#     mailservers: {mail-a1: 203.0.113.21, mail-a2: 203.0.113.22, mail-a3: 203.0.113.23}
#     databases: {db-a1: 203.0.113.31, db-a2: 203.0.113.32, db-a3: 203.0.113.33}
#     seats: {seat01: 203.0.113.201, seat02: 203.0.113.202} # and all others of mail_seats
#     client_addresses: [203.0.113.101, 203.0.113.102, "2001:db8:a:1::101", "2001:db8:a:1::102"]
#     mx_name: mx-a.example.org
#   - name: site_b
#     inventory: "{{ inventory_dir | dirname }}/site_b"
#     mailservers: {mail-b1: 192.0.2.130}
#     databases: {mail-b1: 192.0.2.130}
#     seats: {seat01: 192.0.2.141, seat02: 192.0.2.142} # the same names
#     client_addresses: [192.0.2.131]
#     outgoing_addresses: [192.0.2.130] # for SPF, where mail does not leave from client_addresses
#     mx_name: mx-b.example.org
# With a witness the other site takes over automatically, and with mail_site_dns it points mail_service_name to itself.
# mail_witness: {name: witness1, address: 192.0.2.209}
# mail_site_dns: {server: 192.0.2.253, zone: example.org, key_name: sites, key_secret: "{{ vault_dns_key }}"}

# The old server, while you move in (docs/migrating.md).
# mail_import: {host: old.example.org, master_user: migration, master_password: "{{ vault_old_master_password }}"}

# Users change their own password at https://mail.example.org:8443/ (docs/accounts.md).
# mail_password_page: {enabled: true}

# Webmail (docs/webmail.md), and staff who may run ha-mail by ssh (docs/help-desk.md).
# mail_webmail: {enabled: true}
# mail_help_desk:
#   - {name: sam, key: "{{ lookup('file', inventory_dir ~ '/sam.pub') }}", domains: [example.org]}

# Accounts, aliases and passwords from LDAP or Active Directory (docs/ldap.md).
# mail_ldap:
#   servers: [ldap1.example.org, ldap2.example.org]
#   bind_dn: cn=mail,ou=services,dc=example,dc=org
#   bind_password: "{{ vault_ldap_password }}"
#   base: dc=example,dc=org

# A compliance archive on the backup host (docs/archive.md).
# mail_archive:
#   enabled: true
#   second_copy: {location: "archive@vault.example.net:/srv/mail-archive"}
#   retention: {example.org: 10y}
