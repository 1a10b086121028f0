# Facts of the site. docs/settings.md has all settings, and inventories/example shows most of them.

# The name that clients use. In DNS it has the public address of every load balancer, and it is the MX of your domains
# and the PTR record of each of these addresses.
mail_service_name: mail.example.org
# The cluster's own network, VXLAN inside WireGuard. The machines must use this range for nothing else.
mail_overlay_network: 10.250.0.0/24
mail_networks: [{name: cluster, cidr: 10.250.0.0/24}]
# None: clients use the public addresses, which stay with their machines.
mail_service_vips: []
# The first of twelve consecutive free addresses for the seats: shards of the mailboxes, each with its own VIP.
# Do not change it once the site has users.
mail_seats: "{{ '10.250.0.201' | mail.ha.seats_from }}"

# Each mailbox is stored on two mail servers, and no mail is accepted before a second one has a copy.
mail_store_strategy: replicated
mail_objectives: {rpo: {queue: 0}}

# DKIM, spam filtering, sending limits, public certificates and autoconfig; see docs/going-live.md.
mail_internet: true

# The status page, alerts, automatic remedies and measured availability; see docs/monitoring.md.
mail_monitoring: true
# Nobody is paged without a receiver. This one reads its URL from a secret file; docs/alerts.md has all types.
# mail_alert_receivers:
#   - {name: on-call, type: webhook, url: "{{ lookup('ansible.builtin.file', mail_secrets_dir ~ '/alert_url') }}"}

# How Ansible logs in: by ssh with a key, as root or as a user who may use sudo (ansible_become: true).
ansible_user: root
ansible_host: "{{ mail_public_address | default(inventory_hostname) }}"
# Where ssh may come from. Narrow it if your administrators have fixed addresses.
mail_admin_networks: [0.0.0.0/0, '::/0']
# The machines' own names end in this. It need not be in DNS.
mail_internal_domain: nodes.internal
# Generated passwords and keys. Keep a copy on another machine.
mail_secrets_dir: "{{ inventory_dir }}/secrets"
# With empty lists the machines keep the name and time servers that they have.
mail_nameservers: []
mail_ntp_servers: []
# All machines are in one place.
mail_accepted_single_points: [site_a]
