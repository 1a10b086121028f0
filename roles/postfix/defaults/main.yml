postfix_packages: [postfix, postfix-pgsql, postfix-lmdb, ca-certificates]

postfix_services:
  - {name: smtp, protocol: smtp, tls: starttls}
  - {name: submissions, protocol: submission, tls: implicit}
  - {name: submission, protocol: submission, tls: starttls}

# Who may ask the health port besides the loadbalancers and the node itself.
postfix_health_clients: []

# A copy of all accepted mail on another mailserver (role queue_journal)
postfix_journal: false

# Internet mail (roles rspamd, postsrsd, unbound and mta_sts)
postfix_internet: false
postfix_srs: true
postfix_srs_max_length: "{{ 512 if postfix_relays else 64 }}"
postfix_submission_recipient_limit: 0

# Directory
postfix_directory_sockets: []
postfix_directory_hosts: []
postfix_directory_port: 5432
postfix_directory_timeout: 2
postfix_lookup_processes: 4

# The node's Dovecot
postfix_sasl_socket: /run/dovecot/auth-postfix
postfix_lmtp_socket: /run/dovecot/lmtp-postfix
postfix_quota_timeout: 2

# Names
postfix_helo_name: "{{ postfix_hostname }}"
postfix_origin: "{{ postfix_hostname }}"
postfix_root_recipient: ""
postfix_postmaster: ""

# Inbound
postfix_message_size_limit: 52428800
postfix_greet_wait: 2
postfix_dnsbl_sites: []
postfix_dnsbl_threshold: 1
postfix_peername_lookup: false
postfix_client_connection_limit: 50
postfix_webmail: false
postfix_hide_submitter: true
postfix_extra_settings: {}
postfix_senders: []
postfix_domain_senders: []
postfix_devices: []

# Outbound
postfix_inet_protocols: all
postfix_has_public_ipv6: false
postfix_source_address6: ""
postfix_outbound_protocols: "{{ 'all' if postfix_has_public_ipv6 or postfix_inet_protocols != 'all' else 'ipv4' }}"
postfix_relays: []
postfix_address_preference: any
postfix_outbound_tls: "{{ 'dane' if postfix_internet else 'may' }}"

# Queue
postfix_retry_first: 5
postfix_retry_longest: 1800
postfix_queue_lifetime: 4d
postfix_bounce_lifetime: 1d
postfix_delay_warning: 4h

# Processes
postfix_smtpd_processes: 100
postfix_submission_processes: 100
postfix_lmtp_processes: 6
postfix_smtp_processes: 100
postfix_import_relay: ""
postfix_probe_domain: ""
postfix_directory_user: mail_reader
postfix_directory_further_logins: {}
