rspamd_packages: [rspamd, procps, python3-psycopg2]
rspamd_junk_score: 7
rspamd_reject_score: 25
rspamd_recipients_per_hour: 200
rspamd_recipients_per_day: 1000
rspamd_unlimited_accounts: []
rspamd_foreign_author_accounts: []
rspamd_trusted_networks: []
rspamd_devices: []
rspamd_dmarc_exempt_senders: []
rspamd_trusted_arc_sealers: []
rspamd_public_services: true
rspamd_spamhaus_key: ''
rspamd_public_suffixes: []
rspamd_header_rules: []
rspamd_scanners: 2
rspamd_extra_settings: {}
rspamd_directory_user: mail_reader
