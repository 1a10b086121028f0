# The variables of wiring/ and services.yml that a site may set itself, and where the value has to be the same: on all hosts (all), in a group, or
# nowhere (host). All others are derived, because several roles need the same value; check-inventory.yml refuses them in an inventory and names the
# variable that they are derived from.
__settable:
  # Paths on the control node.
  certificates_authority_dir: all
  drill_evidence_dir: all
  mail_state_dir: all
  # Passwords. Set them before the first run of site.yml, because the databases are created with them.
  acme_account_key: all
  archive_secret: all
  backup_archive_key: all
  directory_reader_password: all
  directory_writer_password: all
  dovecot_backup_password: all
  dovecot_guard_secret: mailservers
  monitoring_password: all
  overlay_secret: all
  postgresql_patroni_api_password: databases
  postgresql_replication_password: databases
  postgresql_rewind_password: databases
  postgresql_superuser_password: databases
  postsrsd_secrets: mailservers
  prober_password: all
  rspamd_dkim_keys: all
  valkey_admin_password: all
  valkey_backup_password: all
  valkey_client_password: all
  webmail_secret: all
  # Older inventories set it. A site that has another port for clients, or does without one, says so in mail_further_services and mail_services_off.
  haproxy_services: loadbalancers
  # Depends on the address from which other servers see a node's mail, which a firewall outside of this project may translate.
  postfix_helo_name: host
  # Earlier releases derived it from the sending limit.
  postfix_submission_recipient_limit: mailservers
