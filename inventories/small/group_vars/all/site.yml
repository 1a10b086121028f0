# Facts of the site. All that can be set is in docs/settings.md, and inventories/example shows most of it.

# The name clients use. In DNS it has both addresses of mail_service_vips, the MX records of your domains point to it, and the address under which
# your mail leaves has it as its PTR record.
mail_service_name: mail.example.org
mail_networks: [{name: lan, cidr: 192.0.2.0/24}]
# Two free addresses for the service; each load balancer holds one, and takes over the other.
mail_service_vips: "{{ ['192.0.2.101', '192.0.2.102'] | mail.ha.vips_at(groups['loadbalancers']) }}"
# The first of twelve free addresses in a row, over which users are spread. It stays when the site has users.
mail_seats: "{{ '192.0.2.201' | mail.ha.seats_from }}"

# The rest follows, or suits most small sites.

# Each mailbox lies on the disks of two mailservers, and nothing is accepted that has no copy on another one.
mail_store_strategy: replicated
mail_objectives: {rpo: {queue: 0}}

# DKIM, spam filtering, sending limits, public certificates and autoconfig; see docs/going-live.md.
mail_internet: true

# The status page, alerts, automatic remedies and measured availability; see docs/monitoring.md.
mail_monitoring: true
# Nobody is paged without a receiver. This one reads its URL from a secret file; docs/alerts.md has all types.
# mail_alert_receivers:
#   - {name: on-call, type: webhook, url: "{{ lookup('ansible.builtin.file', mail_secrets_dir ~ '/alert_url') }}"}

# How Ansible gets onto the machines: by ssh, as root or as a user who may sudo (ansible_become: true).
ansible_user: root
ansible_host: "{{ mail_address | default(inventory_hostname) }}"
# Where ssh may come from. Add the network of this control node if it is another one.
mail_admin_networks: "{{ mail_networks | map(attribute='cidr') | list }}"
# The machines' own names end in this. It need not be in DNS.
mail_internal_domain: nodes.internal
# Generated passwords and keys; keep them safe, and encrypted with ansible-vault.
mail_secrets_dir: "{{ inventory_dir }}/secrets"
# Empty lists leave the machines the name and time servers that they have. Two of your own are better.
mail_nameservers: []
mail_ntp_servers: []
# All machines are in one place.
mail_accepted_single_points: [site_a]
