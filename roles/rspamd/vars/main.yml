__rspamd_removing: "{{ __rspamd_state | default('present') == 'absent' }}"
# Only these modules of the package are loaded, so an update cannot add a verdict or a call to a public host.
__rspamd_modules: [bayes_expiry, chartable, dkim, dmarc, forged_recipients, hfilter, maillist, once_received, regexp, spf]
__rspamd_public_modules: [fuzzy_check, mid, mime_types, multimap, phishing, rbl, whitelist]

__rspamd_secrets:
  ha_mail_keys:
    selectors: "{{ rspamd_dkim_selectors }}"
    private: "{{ rspamd_dkim_keys }}"
    public: "{{ __rspamd_public_keys }}"
  redis:
    read_servers: 127.0.0.1:{{ rspamd_valkey_ports.read }}
    write_servers: 127.0.0.1:{{ rspamd_valkey_ports.write }}
    username: rspamd
    password: "{{ rspamd_valkey_password }}"
    timeout: 0.5
__rspamd_public_keys: >-
  {{ rspamd_dkim_keys | map('community.crypto.openssl_privatekey_info') | map(attribute='public_key')
     | map('regex_replace', '-----[A-Z ]+-----|\s', '') | list }}

__rspamd_settings:
  service_name: "{{ rspamd_service_name }}"
  junk_score: "{{ rspamd_junk_score | float }}"
  reject_score: "{{ rspamd_reject_score | float }}"
  recipients_per_hour: "{{ rspamd_recipients_per_hour | int }}"
  recipients_per_day: "{{ rspamd_recipients_per_day | int }}"
  unlimited: "{{ (rspamd_unlimited_accounts + [rspamd_probe_domain]) | mail.ha.canonical }}"
  trusted_networks: "{{ rspamd_cluster_addresses + rspamd_trusted_networks }}"
  foreign_author_accounts: "{{ rspamd_foreign_author_accounts | mail.ha.canonical }}"
  dmarc_exempt_senders: "{{ rspamd_dmarc_exempt_senders | mail.ha.canonical }}"
  trusted_arc_sealers: "{{ rspamd_trusted_arc_sealers | mail.ha.canonical }}"
  devices: "{{ rspamd_devices | mail.ha.canonical }}"
  header_rules: "{{ rspamd_header_rules }}"
  sender_lists: "{{ rspamd_sender_lists | mail.ha.canonical }}"

__rspamd_lookup_settings:
  hosts: "{{ rspamd_directory.hosts }}"
  port: "{{ rspamd_directory.port | int }}"
  user: "{{ rspamd_directory_user }}"
  password: "{{ rspamd_directory_password }}"
  service_name: "{{ rspamd_service_name }}"
  node_names: "{{ rspamd_node_names }}"
