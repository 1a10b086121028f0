# Facts of the site. docs/settings.md has all settings, and inventories/example shows most of them.

# The name that clients use. In DNS it has both addresses of mail_service_vips, and it is the MX of your domains and
# the PTR record of the address from which your mail leaves.
mail_service_name: mail.example.org
mail_networks: [{name: lan, cidr: 192.0.2.0/24}]
# Two free addresses for the service. Each moves to another machine if its own fails.
mail_service_vips: "{{ ['192.0.2.101', '192.0.2.102'] | mail.ha.vips_at(groups['loadbalancers']) }}"
# The first of twelve consecutive free addresses for the seats: shards of the mailboxes, each with its own VIP.
# Do not change it once the site has users.
mail_seats: "{{ '192.0.2.201' | mail.ha.seats_from }}"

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
ansible_host: "{{ mail_address | default(inventory_hostname) }}"
# Where ssh may come from. Add the network of this control node if it is another one.
mail_admin_networks: "{{ mail_networks | map(attribute='cidr') | list }}"
# The machines' own names end in this. It need not be in DNS.
mail_internal_domain: nodes.internal
# Generated passwords and keys. Keep a copy on another machine.
mail_secrets_dir: "{{ inventory_dir }}/secrets"
# With empty lists the machines keep the name and time servers that they have.
mail_nameservers: []
mail_ntp_servers: []
# All machines are in one place.
mail_accepted_single_points: [site_a]
